package io.triadmq.broker.archive.objects;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Tells what the name of a storage class says about reads. No name proves that GET fails: a GLACIER object may have a
 * restored copy, Aliyun OSS can serve its Archive class directly, and the administrators of MinIO and Ceph choose their
 * own names.
 *
 * <p>A lifecycle rule may move objects only to a class that GET can read. At Amazon those are {@code STANDARD_IA},
 * {@code ONEZONE_IA}, {@code GLACIER_IR}, and Intelligent-Tiering without its archive tiers. At Aliyun it is IA, at
 * Tencent {@code STANDARD_IA} and {@code MAZ_STANDARD_IA}, and in Ceph any class in the cluster's own pools. They pay
 * off for the log of an archive that keeps months, because reads cost extra and an object is billed for at least 30
 * days, or 90 in {@code GLACIER_IR}. For a class that the broker does not know to be readable, each check asks about up
 * to 500 objects, with one small request each.
 *
 * <p>With versioning, a rule must expire noncurrent versions and delete markers, or the bucket grows forever.
 * Versioning and Object Lock keep each deleted tail, so those days of log are stored once more. If the bucket refuses
 * deletions, {@code archiveReservedTime=0} makes the broker delete nothing, and the archive grows until it moves to a
 * new URL.
 */
final class StorageClasses {
    /** Amazon S3 moves an object to an archive tier of Intelligent-Tiering after at least 90 days. One day allows for wrong clocks. */
    static final Duration MIN_AGE_IN_ARCHIVE_TIER = Duration.ofDays(89);

    /** IA is a class of Aliyun OSS. The MAZ classes are those of Tencent COS in several zones. */
    private static final Set<String> ALWAYS_READABLE = Set.of(
            "",
            "STANDARD",
            "STANDARD_IA",
            "ONEZONE_IA",
            "GLACIER_IR",
            "REDUCED_REDUNDANCY",
            "EXPRESS_ONEZONE",
            "IA",
            "MAZ_STANDARD",
            "MAZ_STANDARD_IA");

    private static final Set<String> TIER_HEADERS =
            Set.of("x-amz-archive-status", "x-amz-storage-tier", "x-cos-storage-tier");

    private StorageClasses() {}

    static boolean isAlwaysReadable(String storageClass) {
        return ALWAYS_READABLE.contains(storageClass.toUpperCase(Locale.ROOT));
    }

    /** Whether the store moves the object between tiers, which a listing does not show. */
    static boolean isTiered(String storageClass) {
        return storageClass.endsWith("INTELLIGENT_TIERING");
    }

    /** Whether the headers of a HEAD response name the tier ARCHIVE_ACCESS or DEEP_ARCHIVE_ACCESS. */
    static boolean showArchiveTier(Map<String, List<String>> headers) {
        return headers.entrySet().stream()
                .filter(header -> TIER_HEADERS.contains(header.getKey().toLowerCase(Locale.ROOT)))
                .flatMap(header -> header.getValue().stream())
                .anyMatch(tier -> tier.endsWith("ARCHIVE_ACCESS"));
    }
}
