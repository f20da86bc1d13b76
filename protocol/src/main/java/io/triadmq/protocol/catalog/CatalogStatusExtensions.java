package io.triadmq.protocol.catalog;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The fields that {@link CatalogStatus} has gained since 0.3.0. Start from {@link #NONE}. Immutable. */
@JsonIgnoreProperties(ignoreUnknown = true)
public final class CatalogStatusExtensions {
    public static final CatalogStatusExtensions NONE = new CatalogStatusExtensions(null, false);

    private final CatalogStatus.@Nullable Ownership ownership;

    private final boolean takingOver;

    @JsonCreator
    private CatalogStatusExtensions(
            @JsonProperty("ownership") CatalogStatus.@Nullable Ownership ownership,
            @JsonProperty("takingOver") boolean takingOver) {
        this.ownership = ownership;
        this.takingOver = takingOver;
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    public CatalogStatus.@Nullable Ownership getOwnership() {
        return ownership;
    }

    public CatalogStatusExtensions withOwnership(CatalogStatus.Ownership changed) {
        return new CatalogStatusExtensions(changed, takingOver);
    }

    /** Whether this copy names its broker group as the owner, but may lack changes that other members have. A restore leads to that. */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    public boolean isTakingOver() {
        return takingOver;
    }

    public CatalogStatusExtensions withTakingOver(boolean changed) {
        return new CatalogStatusExtensions(ownership, changed);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CatalogStatusExtensions that
                && Objects.equals(ownership, that.ownership)
                && takingOver == that.takingOver;
    }

    @Override
    public int hashCode() {
        return Objects.hash(ownership, takingOver);
    }

    @Override
    public String toString() {
        return "[ownership=" + ownership + ", takingOver=" + takingOver + "]";
    }
}
