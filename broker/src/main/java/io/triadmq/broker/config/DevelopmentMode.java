package io.triadmq.broker.config;

import java.util.Map;

/**
 * The settings that suit a broker on a developer's machine. The testkit, {@code triad dev}, {@code triad cluster} and
 * {@code triad demo} start from them.
 *
 * <p>Such a machine differs from a server: other files fill most of its disk, its clock jumps after a sleep, and it may
 * run Windows. {@code docs/reference/settings.md#development-mode} describes the mode for users.
 *
 * <p>In this mode, at most 9 GiB of the disk count as used, also in the log's percentages. So on a large disk, early
 * deletion starts at 1.6 GiB of free space, and sends are refused at 1 GiB. The leader confirms a clock that has jumped
 * ahead at once, where a server waits for witnesses or an operator. Java cannot fsync a directory on Windows, so
 * outside this mode a broker refuses to start there.
 */
public final class DevelopmentMode {
    public static final String KEY = "developmentMode";

    /** The segments are small, so that a broker does not reserve gigabytes. Existing stores depend on their size. */
    public static final Map<String, String> DEFAULTS =
            Map.of(KEY, "true", "mappedFileSizeCommitLog", Integer.toString(64 << 20));

    private DevelopmentMode() {}

    public static boolean isOn(BrokerConfig config) {
        return Boolean.parseBoolean(config.effective().get(KEY));
    }
}
