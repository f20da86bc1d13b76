package io.triadmq.spring.autoconfigure;

import io.triadmq.spring.internal.GroupProperties;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ObjectUtils;

/**
 * Adds the valid keys to Spring's error for an unknown property of {@link TriadProperties}. It leaves the properties of consumer
 * groups to the listener scan, which reads and checks them itself. Spring creates one handler for each bean that it binds, also for
 * the application's beans, which this handler does not affect.
 */
final class UnknownProperties extends AbstractBindHandler {
    private static final ConfigurationPropertyName GROUPS = ConfigurationPropertyName.of(GroupProperties.PREFIX);

    /** The names that Spring has tried to bind, which are the valid ones. Empty for any other bean. */
    private final Set<ConfigurationPropertyName> validNames = new TreeSet<>();

    private boolean bindsTriadProperties;

    UnknownProperties(BindHandler parent) {
        super(parent);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        bindsTriadProperties |= target.getType().toClass() == TriadProperties.class;
        if (bindsTriadProperties) {
            validNames.add(name);
        }
        return bindsTriadProperties && name.equals(GROUPS) ? null : super.onStart(name, target, context);
    }

    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        try {
            super.onFinish(name, target, context, result);
        } catch (UnboundConfigurationPropertiesException e) {
            if (!bindsTriadProperties) {
                throw e;
            }
            String errors = e.getUnboundProperties().stream()
                    .filter(property -> !isOfAConsumerGroup(property))
                    .map(this::describe)
                    .collect(Collectors.joining("; "));
            if (!errors.isEmpty()) {
                // Without the cause: Spring Boot would print its own text for that exception instead of this one.
                throw new IllegalStateException(errors);
            }
        }
    }

    private static boolean isOfAConsumerGroup(ConfigurationProperty property) {
        boolean isEmptySection = GROUPS.equals(property.getName()) && ObjectUtils.isEmpty(property.getValue());
        return isEmptySection || GROUPS.isAncestorOf(property.getName());
    }

    /** Omits the value, which may be a password. */
    private String describe(ConfigurationProperty unknown) {
        ConfigurationPropertyName section = unknown.getName().getParent();
        while (!section.isEmpty() && keysOf(section).isEmpty()) {
            section = section.getParent();
        }
        return "unknown property " + unknown.getName() + " (" + unknown.getOrigin() + "): " + section + " has the keys "
                + keysOf(section);
    }

    private List<String> keysOf(ConfigurationPropertyName section) {
        return validNames.stream()
                .filter(section::isParentOf)
                .map(name -> name.getLastElement(ConfigurationPropertyName.Form.DASHED))
                .sorted()
                .toList();
    }
}
