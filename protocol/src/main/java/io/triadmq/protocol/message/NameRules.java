package io.triadmq.protocol.message;

import org.jspecify.annotations.Nullable;

/** Which names topics and groups may have (protocol/PROTOCOL.md#names-and-system-topics). */
public final class NameRules {
    public static final int MAX_TOPIC_LENGTH = 127;
    /** Retry and dead-letter topics carry a group's name, so they may be longer. */
    public static final int MAX_GROUP_TOPIC_LENGTH = 255;

    public static final int MAX_GROUP_LENGTH = 120;
    /** The limit of 4.x clients, which servers accept. */
    public static final int MAX_OLD_GROUP_LENGTH = 255;

    private NameRules() {}

    /** Describes the problem of a topic name for the user; null if the name is valid. */
    public static @Nullable String topicProblem(@Nullable String topic) {
        boolean carriesGroup = topic != null && (SystemTopic.isRetry(topic) || SystemTopic.isDeadLetter(topic));
        return problem("topic", topic, carriesGroup ? MAX_GROUP_TOPIC_LENGTH : MAX_TOPIC_LENGTH);
    }

    /** Describes the problem of a group name for TriadMQ's client; null if the name is valid. */
    public static @Nullable String groupProblem(@Nullable String group) {
        return problem("group", group, MAX_GROUP_LENGTH);
    }

    /** Describes the problem of a group name that a client already uses; null if the name is valid. */
    public static @Nullable String oldGroupProblem(@Nullable String group) {
        return problem("group", group, MAX_OLD_GROUP_LENGTH);
    }

    private static @Nullable String problem(String kind, @Nullable String name, int maxLength) {
        if (name == null || name.isBlank()) {
            return "the " + kind + " name is empty";
        }
        if (name.length() > maxLength) {
            return "the " + kind + " name has " + name.length() + " characters, at most " + maxLength + " are allowed: "
                    + name;
        }
        for (int i = 0; i < name.length(); i++) {
            if (!isAllowed(name.charAt(i))) {
                return "the " + kind + " name '" + name + "' has the character '" + name.charAt(i) + "' at position "
                        + i + ", allowed are a-z A-Z 0-9 _ - % |";
            }
        }
        return null;
    }

    private static boolean isAllowed(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '_'
                || c == '-'
                || c == '%'
                || c == '|';
    }
}
