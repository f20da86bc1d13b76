package io.triadmq.broker.service.messaging.filter;

/** The result of a filter condition: SQL's three truth values. */
enum Truth {
    YES,
    NO,
    /** SQL's NULL: the message lacks a property that the condition needs, or its value is no number where one is needed. */
    UNKNOWN;

    static Truth of(boolean value) {
        return value ? YES : NO;
    }

    Truth not() {
        return switch (this) {
            case YES -> NO;
            case NO -> YES;
            case UNKNOWN -> UNKNOWN;
        };
    }
}
