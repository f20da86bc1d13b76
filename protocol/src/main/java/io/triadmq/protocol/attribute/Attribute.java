package io.triadmq.protocol.attribute;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Declares one attribute of topics or consumer groups. Attributes are stored and sent as text, and this class reads and checks that
 * text. {@link TopicAttributes} and {@link GroupAttributes} hold the declarations, and say which node validates them. Immutable.
 */
public final class Attribute<T> {

    private final String name;
    private final AttributeType<T> type;
    private final T defaultValue;
    private final String defaultText;
    private final String help;
    private final @Nullable String flag;
    private final @Nullable String limitingSetting;
    private final String refusal;
    private final boolean checkedOnlyWhenSet;

    private Attribute(Builder<T> builder) {
        this.name = builder.name;
        this.type = builder.type;
        this.defaultValue = builder.defaultValue;
        this.defaultText = builder.defaultText;
        this.help = builder.help;
        this.flag = builder.flag;
        this.limitingSetting = builder.limitingSetting;
        this.refusal = builder.refusal;
        this.checkedOnlyWhenSet = builder.checkedOnlyWhenSet;
    }

    /**
     * Starts a declaration.
     *
     * @param defaultValue the value while the attribute is not set; it may lie outside the type's limits, such as 0 for "off"
     * @param help whole sentences in Markdown, with links relative to {@code docs/reference}
     */
    static <T> Builder<T> of(String name, AttributeType<T> type, T defaultValue, String help) {
        return new Builder<>(name, type, defaultValue, help);
    }

    /** The attribute's value; the default if the attribute is not set, or if an older release has stored an invalid value. */
    public T read(Map<String, String> attributes) {
        String text = attributes.get(name);
        return text == null ? defaultValue : type.parser().apply(text).orElse(defaultValue);
    }

    /** The attribute's value, or the default if it is not set. Empty if the value is invalid. */
    public Optional<T> parse(Map<String, String> attributes) {
        String text = attributes.get(name);
        return text == null ? Optional.of(defaultValue) : type.parser().apply(text);
    }

    /** Whether the attribute is not set, or is set to its default. */
    public boolean isDefault(Map<String, String> attributes) {
        return parse(attributes).filter(defaultValue::equals).isPresent();
    }

    /** Why the attribute's value is invalid; empty if it is valid or not set. */
    public Optional<String> problem(Map<String, String> attributes) {
        return parse(attributes).isPresent()
                ? Optional.empty()
                : Optional.of(name + " is '" + attributes.get(name) + "', " + refusal);
    }

    public String name() {
        return name;
    }

    public AttributeType<T> type() {
        return type;
    }

    public boolean isBoolean() {
        return type.equals(AttributeType.BOOLEAN);
    }

    /** The default as the manual shows it. */
    public String defaultText() {
        return defaultText;
    }

    /** What the attribute does, in Markdown. */
    public String help() {
        return help;
    }

    /** The option of {@code triad topic create} or {@code triad group create}. */
    public Optional<String> flag() {
        return Optional.ofNullable(flag);
    }

    /** The broker setting that limits the value. */
    public Optional<String> limitingSetting() {
        return Optional.ofNullable(limitingSetting);
    }

    /** Whether a stored invalid value may stay through a change of other settings. */
    public boolean isCheckedOnlyWhenSet() {
        return checkedOnlyWhenSet;
    }

    @Override
    public String toString() {
        return name;
    }

    /** The optional parts of a declaration. */
    static final class Builder<T> {
        private final String name;
        private final AttributeType<T> type;
        private final T defaultValue;
        private final String help;
        private String defaultText;
        private @Nullable String flag;
        private @Nullable String limitingSetting;
        private String refusal;
        private boolean checkedOnlyWhenSet;

        private Builder(String name, AttributeType<T> type, T defaultValue, String help) {
            this.name = name;
            this.type = type;
            this.defaultValue = defaultValue;
            this.help = help;
            this.defaultText = "`" + defaultValue + "`";
            this.refusal = "expected " + type.limits();
        }

        /** Describes the default in words, such as "off". */
        Builder<T> defaultText(String text) {
            defaultText = text;
            return this;
        }

        /** Gives the command {@code create} an option, such as {@code --order-per-key}. */
        Builder<T> flag(String option) {
            flag = option;
            return this;
        }

        /** Leaves the whole check of a topic's value to each broker group, which compares it with this setting in {@code BrokerGroupLimits}. */
        Builder<T> limitedBy(String setting) {
            limitingSetting = setting;
            return this;
        }

        /** Replaces "expected ..." in the refusal of an invalid value. */
        Builder<T> refusal(String reason) {
            refusal = reason;
            return this;
        }

        /** Lets a topic or a consumer group keep an invalid value that an older release has stored. */
        Builder<T> checkedOnlyWhenSet() {
            checkedOnlyWhenSet = true;
            return this;
        }

        Attribute<T> build() {
            return new Attribute<>(this);
        }
    }
}
