package io.triadmq.broker.service.messaging.filter;

/** A compiled boolean part of an SQL92 expression. Immutable; evaluation allocates only the property values. */
interface Condition {
    Truth test(PropertySource message);

    /** A condition with the same answer for every message. */
    static Condition always(Truth answer) {
        return message -> answer;
    }

    static Condition not(Condition condition) {
        return message -> condition.test(message).not();
    }

    /** AND, from left to right up to the first that is false. */
    static Condition all(Condition... conditions) {
        return message -> {
            Truth answer = Truth.YES;
            for (Condition condition : conditions) {
                Truth one = condition.test(message);
                if (one == Truth.NO) {
                    return one;
                }
                answer = one == Truth.UNKNOWN ? one : answer;
            }
            return answer;
        };
    }

    /** OR, from left to right up to the first that is true. */
    static Condition any(Condition... conditions) {
        return message -> {
            Truth answer = Truth.NO;
            for (Condition condition : conditions) {
                Truth one = condition.test(message);
                if (one == Truth.YES) {
                    return one;
                }
                answer = one == Truth.UNKNOWN ? one : answer;
            }
            return answer;
        };
    }
}
