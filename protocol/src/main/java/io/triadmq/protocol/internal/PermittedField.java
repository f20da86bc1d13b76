package io.triadmq.protocol.internal;

/** The header fields with which a tool asks for what its user may see. A broker before 0.8.0 ignores them. */
public final class PermittedField {
    /** In a request for a list: {@code true} asks for the part that the user may see, instead of a refusal. */
    public static final String ONLY_PERMITTED = "onlyPermitted";

    /** In the response: {@code true} if the user may not see the whole list, whether or not the broker has left something out. */
    public static final String PARTIAL = "partial";

    /** In a partial page of GET_CATALOG_TOPICS from a 0.8.0 broker, which may be empty: the name after which the next page begins. */
    public static final String NEXT_AFTER = "nextAfter";

    /**
     * In LIST_PERMITTED_NAMES: actions such as {@code Get,Sub}. The body then lists names, which need not exist. The response has
     * those on which the user has one of the actions, and repeats this field.
     */
    public static final String ACTIONS = "actions";

    /** In such a response: {@code true} if the user may list all topics, or all consumer groups. */
    public static final String LISTS_ALL = "listsAll";

    /** Beside {@link #LISTS_ALL}: whether the user has Update on the cluster. A broker before 0.9.0 leaves it out. */
    public static final String UPDATES_CLUSTER = "updatesCluster";

    private PermittedField() {}
}
