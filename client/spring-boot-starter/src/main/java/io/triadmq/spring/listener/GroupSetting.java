package io.triadmq.spring.listener;

import io.triadmq.spring.internal.GroupProperties;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * One property below {@code triadmq.listener.groups}. Spring's binding of a map cannot read these properties: the name of an
 * environment variable does not show where the consumer group ends, and Spring ignores a variable with an unknown key.
 *
 * @param group the consumer group as the property spells it
 * @param exact whether the consumer group is in brackets, so that its case and its punctuation count
 * @param key the name of a component of {@link GroupProperties}
 * @param value has the type of that component
 */
record GroupSetting(ConfigurationPropertyName name, String group, boolean exact, String key, Object value) {
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of(GroupProperties.PREFIX);
    private static final int GROUP_ELEMENT = PREFIX.getNumberOfElements();
    private static final List<RecordComponent> KEYS = List.of(GroupProperties.class.getRecordComponents());
    private static final String TAGS = "tags";
    private static final String BATCH_MILLIS = "batchMillis";

    /** An empty value removes these attributes. For any other key it is a mistake, such as an unset variable of a template. */
    private static final Set<String> MAY_BE_EMPTY = Set.of("sql", "allocation", "errorHandler");

    /** Returns the properties of all sources, from the highest precedence. Throws for an unknown key or an unusable value. */
    static List<GroupSetting> allOf(Environment environment) {
        List<GroupSetting> settings = new ArrayList<>();
        Binder binder = Binder.get(environment);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.stream().filter(PREFIX::isAncestorOf).forEach(name -> settings.add(parse(name, binder)));
            }
        }
        return settings.stream().distinct().toList(); // Each element of a list has given the whole list.
    }

    private static GroupSetting parse(ConfigurationPropertyName property, Binder binder) {
        boolean isList = property.isNumericIndex(property.getNumberOfElements() - 1);
        ConfigurationPropertyName name = isList ? property.getParent() : property;
        int end = name.getNumberOfElements();
        for (int keyStart = GROUP_ELEMENT + 1; keyStart < end; keyStart++) {
            String spelledKey = relaxed(join(name, keyStart, end));
            for (RecordComponent key : KEYS) {
                if (relaxed(key.getName()).equals(spelledKey)) {
                    boolean exact =
                            name.chop(GROUP_ELEMENT + 1).isLastElementIndexed() && !name.isNumericIndex(GROUP_ELEMENT);
                    Object value = isList ? bindList(name, key, binder) : bind(name, key, binder);
                    return new GroupSetting(name, join(name, GROUP_ELEMENT, keyStart), exact, key.getName(), value);
                }
            }
        }
        List<String> known = KEYS.stream()
                .map(key -> DataObjectPropertyName.toDashedForm(key.getName()))
                .toList();
        throw new IllegalStateException(
                "unknown property " + property + ": expected " + PREFIX + ".GROUP.KEY with one of the keys " + known);
    }

    private static List<String> bindList(ConfigurationPropertyName name, RecordComponent key, Binder binder) {
        Assert.state(key.getType() == List.class, () -> name + " takes one value, not a list");
        List<String> elements = binder.bind(name, Bindable.listOf(String.class)).orElse(List.of()).stream()
                .map(String::strip)
                .toList();
        Assert.state(!elements.contains(""), () -> name + " has an empty element; give it a value or remove it");
        return elements;
    }

    private static Object bind(ConfigurationPropertyName name, RecordComponent key, Binder binder) {
        Object written = binder.bind(name, Bindable.of(Object.class)).orElse("");
        String text = written.toString().strip();
        Object source = written instanceof Number && key.getType() == Integer.class ? written : text;
        if (written instanceof Double number && key.getType() == Duration.class) {
            source = Long.toString(
                    number.longValue()); // YAML reads 100.0 as a Double, which Spring takes for no duration.
        }
        Assert.state(
                !text.isEmpty() || MAY_BE_EMPTY.contains(key.getName()),
                () -> name + " is empty; give it a value or remove it");
        if (key.getName().equals(TAGS)) {
            return List.of(text); // Spring would split it at commas, but a tag may contain a comma.
        }
        try {
            return Objects.requireNonNull(
                    ApplicationConversionService.getSharedInstance().convert(source, key.getType()));
        } catch (ConversionException e) {
            throw new IllegalStateException(
                    name + " must be of the type " + key.getType().getSimpleName() + ", got '" + text + "'", e);
        }
    }

    /** Returns the value in the form that the annotation's attribute has. */
    Object attributeValue() {
        if (key.equals(TAGS)) {
            return StringUtils.collectionToDelimitedString((List<?>) value, " || ");
        }
        if (key.equals(BATCH_MILLIS)) {
            long millis = ((Duration) value).toMillis();
            Assert.state(millis <= Integer.MAX_VALUE, () -> name + " is too long");
            return millis;
        }
        return value;
    }

    private static String join(ConfigurationPropertyName name, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(element -> name.getElement(element, ConfigurationPropertyName.Form.ORIGINAL))
                .collect(Collectors.joining("-"));
    }

    private static String relaxed(String text) {
        return text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    boolean appliesTo(String consumerGroup) {
        return exact ? group.equals(consumerGroup) : relaxed(group).equals(relaxed(consumerGroup));
    }

    @Override
    public String toString() {
        return name + "=" + value;
    }
}
