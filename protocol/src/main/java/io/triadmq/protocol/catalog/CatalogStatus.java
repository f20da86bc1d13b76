package io.triadmq.protocol.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.triadmq.protocol.body.Body;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to CATALOG_STATUS: one broker group's copy of the catalog.
 *
 * @param digest equal in broker groups that hold the same catalog
 * @param entries the number of entries, including deletions
 * @param members the broker groups that share the catalog, including those that are down
 * @param differences the first 1,000 entries that need an operator's decision
 * @param ownership null while the catalog has no owner
 * @param takingOver whether this copy names its broker group as the owner, but may lack changes that other members have. A restore
 *     leads to that
 */
public record CatalogStatus(
        long digest,
        int entries,
        List<String> members,
        List<Difference> differences,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Ownership ownership,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean takingOver)
        implements Body {

    /**
     * The broker group that orders the catalog's changes, and how far this copy has got.
     *
     * @param epoch grows when a broker group takes the ownership without a handover
     * @param sequence counts the changes
     */
    public record Ownership(String clusterId, String owner, long epoch, long sequence) {}

    public CatalogStatus {
        members = members == null ? List.of() : List.copyOf(members);
        differences = differences == null ? List.of() : List.copyOf(differences);
    }

    /**
     * An entry whose copies differed at the upgrade, or that was changed on both sides of a partition.
     *
     * @param key for ADOPT_CATALOG_ENTRY, such as {@code user/alice}
     * @param groups the broker groups whose copies differ
     * @param problem names the key and the broker groups; has no secret and no full stop
     */
    public record Difference(String key, List<String> groups, String problem) {
        public Difference {
            groups = groups == null ? List.of() : List.copyOf(groups);
        }
    }
}
