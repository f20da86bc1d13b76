package io.triadmq.broker.grpc.base;

import static io.triadmq.broker.grpc.base.SdkTrait.BOUND_TO_ACCESS_POINT;
import static io.triadmq.broker.grpc.base.SdkTrait.EXPONENTIAL_BACKOFF_ONLY;
import static io.triadmq.broker.grpc.base.SdkTrait.HANGS_ON_REFUSED_SETTINGS;
import static io.triadmq.broker.grpc.base.SdkTrait.IGNORES_BODY_ENCODING;
import static io.triadmq.broker.grpc.base.SdkTrait.LACKS_BODY_EMPTY_STATUS;
import static io.triadmq.broker.grpc.base.SdkTrait.NEEDS_DELIVERY_TIMESTAMP;
import static io.triadmq.broker.grpc.base.SdkTrait.NEEDS_LIVE_ADDRESSES;
import static io.triadmq.broker.grpc.base.SdkTrait.NEEDS_NOT_FOUND_STATUS;
import static io.triadmq.broker.grpc.base.SdkTrait.NEEDS_PRIORITY_IN_ROUTE;
import static io.triadmq.broker.grpc.base.SdkTrait.NEVER_REOPENS_STREAM;
import static io.triadmq.broker.grpc.base.SdkTrait.OVERTAKES_FAILED_MESSAGE;
import static io.triadmq.broker.grpc.base.SdkTrait.READS_SECONDS_AS_MILLIS;
import static io.triadmq.broker.grpc.base.SdkTrait.RECEIVES_4_MIB;
import static io.triadmq.broker.grpc.base.SdkTrait.REOPENS_STREAM_LATE;
import static io.triadmq.broker.grpc.base.SdkTrait.SINGLE_ADDRESS;
import static io.triadmq.broker.grpc.base.SdkTrait.STREAM_PER_ADDRESS_LIST;
import static io.triadmq.broker.grpc.base.SdkTrait.STREAM_PER_TARGET_URI;
import static io.triadmq.broker.grpc.base.SdkTrait.WAITS_FOR_LISTENERS;

import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.UA;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The table of all differences between RocketMQ's gRPC SDKs, from their source in apache/rocketmq-clients. No other class compares
 * an SDK's language or version. A row for certain versions adds to the row of its language.
 */
@SuppressWarnings("ImmutableEnumChecker") // The collections never change after construction.
public enum SdkProfile {
    JAVA(Language.JAVA, List.of("JAVA")),
    JAVA_FROM_5_2(JAVA, "5\\.([2-9]|\\d\\d)\\..*", WAITS_FOR_LISTENERS),

    NODE(Language.NODE_JS, List.of("NODE_JS", "HTTP"), SINGLE_ADDRESS, RECEIVES_4_MIB, EXPONENTIAL_BACKOFF_ONLY),
    NODE_UP_TO_1_0_8(NODE, "1\\.0\\.[0-8]", READS_SECONDS_AS_MILLIS),

    /** 5.1.2 needs live addresses and 5.1.3 does not, but both report the version 5.0.1-rc1. */
    GO(
            Language.GOLANG,
            List.of("GO", "GOLANG"),
            NEEDS_LIVE_ADDRESSES,
            REOPENS_STREAM_LATE,
            RECEIVES_4_MIB,
            OVERTAKES_FAILED_MESSAGE),

    PYTHON(
            Language.PYTHON,
            List.of("PYTHON"),
            REOPENS_STREAM_LATE,
            STREAM_PER_TARGET_URI,
            NEEDS_PRIORITY_IN_ROUTE,
            NEEDS_DELIVERY_TIMESTAMP),
    PYTHON_UP_TO_5_1_1(PYTHON, "5\\.0\\..*|5\\.1\\.[01](\\..*)?", HANGS_ON_REFUSED_SETTINGS),

    RUST(
            Language.RUST,
            List.of("RUST"),
            BOUND_TO_ACCESS_POINT,
            NEVER_REOPENS_STREAM,
            RECEIVES_4_MIB,
            IGNORES_BODY_ENCODING,
            LACKS_BODY_EMPTY_STATUS),

    CPP(Language.CPP, List.of("CPP"), NEEDS_NOT_FOUND_STATUS),

    CSHARP(Language.DOT_NET, List.of("DOTNET"), SINGLE_ADDRESS, STREAM_PER_ADDRESS_LIST, RECEIVES_4_MIB),

    OTHER(Language.LANGUAGE_UNSPECIFIED, List.of());

    private static final List<SdkProfile> ROWS = List.of(values());

    private final Language language;
    private final List<String> names;
    private final @Nullable Pattern versions;
    private final Set<SdkTrait> traits = EnumSet.noneOf(SdkTrait.class);

    /** @param names the values of the header {@code x-mq-language}; the first is also remoting's name */
    SdkProfile(Language language, List<String> names, SdkTrait... traits) {
        this.language = language;
        this.names = names;
        this.versions = null;
        this.traits.addAll(List.of(traits));
    }

    SdkProfile(SdkProfile base, String versions, SdkTrait added) {
        this.language = base.language;
        this.names = base.names;
        this.versions = Pattern.compile(versions);
        this.traits.addAll(base.traits);
        this.traits.add(added);
    }

    /** The row for all versions of the SDK that sends this {@code x-mq-language}. */
    public static SdkProfile of(String header) {
        for (SdkProfile row : ROWS) {
            if (row.names.contains(header)) {
                return row;
            }
        }
        return OTHER;
    }

    /** The row for the language and version in a client's Settings. */
    public static SdkProfile of(UA agent) {
        return ROWS.stream()
                .filter(row -> row.language == agent.getLanguage())
                .filter(row -> row.versions == null
                        || row.versions.matcher(agent.getVersion()).matches())
                .reduce((general, specific) -> specific)
                .orElse(OTHER);
    }

    /** The agent's language, as the remoting protocol spells it. */
    public static String remotingName(UA agent) {
        return of(agent).names.stream().findFirst().orElse(agent.getLanguage().name());
    }

    public boolean has(SdkTrait trait) {
        return traits.contains(trait);
    }

    /** Whether a new name for its endpoint makes the SDK open a Telemetry stream. */
    public boolean opensStreamForAlias() {
        return has(STREAM_PER_TARGET_URI) || has(STREAM_PER_ADDRESS_LIST);
    }

    /** Whether the SDK gets one endpoint for all broker groups, so that it depends on one Telemetry stream only. */
    public boolean usesOneEndpoint() {
        return opensStreamForAlias() || has(BOUND_TO_ACCESS_POINT);
    }

    /** Whether the SDK keeps working for a long time after its Telemetry stream has broken. */
    public boolean runsWithoutStream() {
        return opensStreamForAlias() || has(REOPENS_STREAM_LATE) || has(NEVER_REOPENS_STREAM);
    }
}
