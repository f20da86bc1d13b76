package io.triadmq.protocol.explain;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The fields that {@link GroupStory} has gained since 0.6.0. Start from {@link #NONE}. Immutable. */
@JsonIgnoreProperties(ignoreUnknown = true)
public final class GroupStoryExtensions {
    /** The defaults: the consumer group has never gone back to the message. */
    public static final GroupStoryExtensions NONE = new GroupStoryExtensions(0, false, null, null);

    private final long rewoundMillis;
    private final boolean mayBeProcessed;
    private final @Nullable Boolean wanted;
    private final @Nullable String nonNumber;

    @JsonCreator
    private GroupStoryExtensions(
            @JsonProperty("rewoundMillis") long rewoundMillis,
            @JsonProperty("mayBeProcessed") boolean mayBeProcessed,
            @JsonProperty("wanted") @Nullable Boolean wanted,
            @JsonProperty("nonNumber") @Nullable String nonNumber) {
        this.nonNumber = nonNumber;
        this.wanted = wanted;
        this.mayBeProcessed = mayBeProcessed;
        this.rewoundMillis = rewoundMillis;
    }

    /** Returns the value of {@link GroupStory#rewoundMillis()}. */
    public long getRewoundMillis() {
        return rewoundMillis;
    }

    /** Returns a copy with this value of {@link GroupStory#rewoundMillis()}. */
    public GroupStoryExtensions withRewoundMillis(long changed) {
        return new GroupStoryExtensions(changed, mayBeProcessed, wanted, nonNumber);
    }

    /** Returns the value of {@link GroupStory#mayBeProcessed()}. */
    public boolean getMayBeProcessed() {
        return mayBeProcessed;
    }

    /** Returns a copy with this value of {@link GroupStory#mayBeProcessed()}. */
    public GroupStoryExtensions withMayBeProcessed(boolean changed) {
        return new GroupStoryExtensions(rewoundMillis, changed, wanted, nonNumber);
    }

    /** Returns the value of {@link GroupStory#wanted()}. */
    public @Nullable Boolean getWanted() {
        return wanted;
    }

    /** Returns a copy with this value of {@link GroupStory#wanted()}. */
    public GroupStoryExtensions withWanted(@Nullable Boolean changed) {
        return new GroupStoryExtensions(rewoundMillis, mayBeProcessed, changed, nonNumber);
    }

    /** Returns the value of {@link GroupStory#nonNumber()}. */
    public @Nullable String getNonNumber() {
        return nonNumber;
    }

    /** Returns a copy with this value of {@link GroupStory#nonNumber()}. */
    public GroupStoryExtensions withNonNumber(@Nullable String changed) {
        return new GroupStoryExtensions(rewoundMillis, mayBeProcessed, wanted, changed);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupStoryExtensions that
                && rewoundMillis == that.rewoundMillis
                && mayBeProcessed == that.mayBeProcessed
                && Objects.equals(wanted, that.wanted)
                && Objects.equals(nonNumber, that.nonNumber);
    }

    @Override
    public int hashCode() {
        return Objects.hash(rewoundMillis, mayBeProcessed, wanted, nonNumber);
    }

    @Override
    public String toString() {
        return "[rewoundMillis=" + rewoundMillis + ", mayBeProcessed=" + mayBeProcessed + ", wanted=" + wanted
                + ", nonNumber=" + nonNumber + "]";
    }
}
