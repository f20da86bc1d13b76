package io.triadmq.broker.handler;

import io.triadmq.broker.filter.FilterSyntaxException;
import io.triadmq.broker.filter.MessageFilter;
import io.triadmq.broker.filter.PropertyFilters;
import io.triadmq.broker.group.ConsumerMember;
import io.triadmq.broker.pull.Selection;
import io.triadmq.broker.pull.TagFilter;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.message.TagExpression;
import org.jspecify.annotations.Nullable;

/**
 * Works out which messages a pull wants.
 *
 * <p>A consumer's messages are chosen by what its own client said it wants, not by what another member of the group
 * said last. Where that is not known (its heartbeat has not come yet, or is outdated and it does not say more) it gets everything:
 * clients compare tags again themselves, and an error would cost it up to 30 seconds. Expressions are always known, see
 * {@link SubscribedPull}.
 */
final class PullSelections {
    private final PropertyFilters filters;
    private final RetryFilters retries;

    PullSelections(PropertyFilters filters, RetryFilters retries) {
        this.filters = filters;
        this.retries = retries;
    }

    /** @throws FilterSyntaxException when its expression cannot be used */
    Selection of(PullRequest pull, @Nullable ConsumerMember member) throws FilterSyntaxException {
        if (member != null && SystemTopic.isRetry(pull.topic())) {
            MessageFilter wanted = retries.of(member.group());
            if (wanted != null) {
                return Selection.of(wanted);
            }
        }
        if (pull.subscription() != null) {
            return SubscriptionData.TAG.equals(pull.expressionType())
                    ? Selection.of(TagFilter.of(
                            TagExpression.parse(pull.subscription()).codes()))
                    : Selection.of(filters.of(pull.subscription()));
        }
        SubscriptionData registered =
                member == null ? null : member.subscriptions().get(pull.topic());
        if (registered == null || registered.subVersion() < pull.subVersion()) {
            return Selection.ALL;
        }
        return of(registered, filters);
    }

    /** What a consumer wants that said so with its heartbeat. */
    static Selection of(SubscriptionData registered, PropertyFilters filters) throws FilterSyntaxException {
        return byProperties(registered)
                ? Selection.of(filters.of(registered.subString()))
                : Selection.of(TagFilter.of(registered.codeSet()));
    }

    static boolean byProperties(SubscriptionData subscription) {
        return SubscriptionData.SQL92.equals(subscription.expressionType());
    }
}
