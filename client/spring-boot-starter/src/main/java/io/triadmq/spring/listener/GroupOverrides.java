package io.triadmq.spring.listener;

import io.triadmq.spring.TriadListener;
import io.triadmq.spring.internal.GroupProperties;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/**
 * Replaces the attributes of {@link TriadListener} methods with the properties of their consumer groups. Immutable.
 *
 * <p>As an environment variable, {@code triadmq.listener.groups.order-shipping.threads} is
 * {@code TRIADMQ_LISTENER_GROUPS_ORDER_SHIPPING_THREADS}. Case and punctuation in the consumer group's name count only
 * in brackets, as in {@code groups[order-shipping]}.
 *
 * <p>The keys {@code topic}, {@code tags} and {@code sql} apply only to a consumer group with a single method; several
 * methods need placeholders in their annotations. {@code topic} and {@code tags} take a YAML list. {@code *} means all
 * tags only if it stands alone; otherwise the starter warns. In a single value, commas separate topics, but only
 * {@code ||} separates tags: {@code paid,refunded} is one tag, and the consumer warns of it. Quote a tag that YAML
 * would read as a boolean or a number, such as {@code "on"} or {@code "007"}.
 *
 * <p>{@code batch-millis} may have a unit, as in {@code 100ms}. An unknown key or a wrong value fails the start. An
 * unknown consumer group only gives a warning.
 */
final class GroupOverrides {
    private static final Logger LOG = LoggerFactory.getLogger(GroupOverrides.class);

    /** These keys choose a method's messages. One value for several methods would make the consumer group skip messages. */
    private static final Set<String> SUBSCRIPTION_KEYS = Set.of("topic", "tags", "sql");

    private static final String BATCH_SIZE = "batchSize";

    private final List<GroupSetting> settings;

    GroupOverrides(Environment environment) {
        this.settings = GroupSetting.allOf(environment);
    }

    /** Returns the setting with the highest precedence for each key. */
    private Map<String, GroupSetting> settingsOf(String group) {
        Map<String, GroupSetting> byKey = new TreeMap<>();
        settings.stream()
                .filter(setting -> setting.appliesTo(group))
                .forEach(setting -> byKey.putIfAbsent(setting.key(), setting));
        return byKey;
    }

    GroupProperties propertiesOf(String group) {
        Map<String, GroupSetting> byKey = settingsOf(group);
        Object[] values = Stream.of(GroupProperties.class.getRecordComponents())
                .map(key -> byKey.get(key.getName()))
                .map(setting -> setting == null ? null : setting.value())
                .toArray();
        return BeanUtils.instantiateClass(BeanUtils.getResolvableConstructor(GroupProperties.class), values);
    }

    /** Returns the annotation as if the developer had written the properties' values into it. */
    TriadListener applyTo(TriadListener declared, String group) {
        Map<String, Object> attributes = new HashMap<>(AnnotationUtils.getAnnotationAttributes(declared));
        settingsOf(group)
                .forEach((key, setting) -> attributes.computeIfPresent(
                        key,
                        (name, old) -> DefaultConversionService.getSharedInstance()
                                .convert(setting.attributeValue(), old.getClass())));
        if (declared.batchSize() == 0) {
            attributes.put(BATCH_SIZE, 0); // The method takes one message, and a List parameter is its payload.
        }
        TriadListener effective = AnnotationUtils.synthesizeAnnotation(attributes, TriadListener.class, null);
        Assert.isTrue(
                declared.batchSize() <= 0 || effective.batchSize() > 0,
                "the method takes lists, so batch-size must be positive");
        return effective;
    }

    /** Returns the end of an error message, which names the consumer group's properties. Empty if it has none. */
    String describe(String group) {
        Collection<GroupSetting> own = settingsOf(group).values();
        return own.isEmpty() ? "" : "; the consumer group has the properties " + own;
    }

    /**
     * Reports the properties that do not fit the listeners. An unknown consumer group is only a warning, because the same
     * configuration may serve a profile or an earlier version that lacks the listener.
     */
    void validate(Map<String, ListenerGroup> groups) {
        for (GroupSetting setting : settings) {
            List<String> matches =
                    groups.keySet().stream().filter(setting::appliesTo).toList();
            if (matches.isEmpty()) {
                LOG.warn(
                        "{} has no effect: no @TriadListener has the consumer group '{}'; there are {}",
                        setting.name(),
                        setting.group(),
                        groups.keySet());
                continue;
            }
            Assert.state(
                    matches.size() == 1,
                    () -> setting.name() + " matches the consumer groups " + matches
                            + "; write the exact name in brackets, as in groups[" + matches.get(0) + "]");
            requireFit(setting, Objects.requireNonNull(groups.get(matches.get(0))));
        }
    }

    private static void requireFit(GroupSetting setting, ListenerGroup group) {
        Assert.state(
                !SUBSCRIPTION_KEYS.contains(setting.key()) || group.methods().size() == 1,
                () -> setting.name() + " cannot apply to several methods: " + group.methodNames()
                        + ". Use a ${placeholder} in the annotation");
        Assert.state(
                !setting.key().equals(BATCH_SIZE)
                        || group.methods().stream()
                                .anyMatch(method -> method.signature().takesLists()),
                () -> setting.name() + " needs a method that has batchSize and takes lists, unlike "
                        + group.methodNames());
    }
}
