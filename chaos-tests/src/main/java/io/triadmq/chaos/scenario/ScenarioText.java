package io.triadmq.chaos.scenario;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.chaos.nemesis.Nemeses;
import io.triadmq.chaos.run.profile.ProfileDefaults;
import io.triadmq.chaos.stock.StockVersion;
import io.triadmq.chaos.workload.Workloads;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.ops.cluster.FlushMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the file of a {@link Scenario}. Each line is a comment, a setting, or a fault:
 *
 * <pre>
 * # What happened, and anything else worth telling.
 * showed = what it once showed, in a sentence
 * flush = sync                          or async; sync by default
 * rate = 1500                           messages per second of each workload; 2000 by default
 * gap = 12                              seconds that a queue may wait while a majority is healthy; 30 by default
 * client = own                          or stock or grpc; own by default
 * client.version = 4.3.2                of the client stock; 5.5.1 by default
 * workloads = log, offsets, terms       the usual ones by default
 * groups = 2                            broker groups of three; 1 by default
 * heap = 128                            MiB of each broker; 256 by default
 * slaves = 2                            members of each group with brokerRole=SLAVE, from n2 down; none by default
 * site.voters = 2                       or 3: the cluster of the profile two-sites; no sites by default
 * broker.mappedFileSizeCommitLog = 4194304
 * fill = 16                             MiB of other messages before all else; none by default
 *
 * at 3.0 kill-n2 for 9.5                start and duration in seconds; faults may overlap
 * at 11.0 wipe-n1
 * then                                  waits for recovery; times restart at 0
 * at 0.5 kill-leader for 1
 * </pre>
 *
 * <p>Node {@code n0} leads when the first fault comes.
 */
final class ScenarioText {
    private static final Pattern FAULT =
            Pattern.compile("at\\s+(\\d+(?:\\.\\d+)?)\\s+(\\S+)(?:\\s+for\\s+(\\d+(?:\\.\\d+)?))?");
    private static final Pattern SETTING = Pattern.compile("([A-Za-z.]+)\\s*=\\s*(.*\\S)");
    private static final String BROKER = "broker.";
    private static final int DEFAULT_RATE = 2000;
    /** More than any machine has room for. */
    private static final int MOST_GROUPS = 100;
    /** The upper limit for a fault's start time and duration. */
    private static final Duration LATEST = Duration.ofHours(1);

    private final String name;
    private final Map<String, String> brokerSettings = new LinkedHashMap<>();
    private final List<Scenario.Fault> faults = new ArrayList<>();
    private String showed = "";
    private List<Workload> workloads = Workloads.all();
    private LoadSpec.ClientKind client = LoadSpec.ClientKind.OWN;
    private StockVersion stockVersion = LoadSpec.STOCK_VERSION;
    private FlushMode flush = FlushMode.SYNC;
    private int rate = DEFAULT_RATE;
    private int gapSeconds = (int) LoadSpec.LONGEST_GAP.toSeconds();
    private int groups = 1;
    private int heapMiB = ProfileDefaults.HEAP_MIB;
    private int slaves;
    private int siteVoters;
    private int fillMiB;
    private int act;

    private ScenarioText(String name) {
        this.name = name;
    }

    /** @throws ScenarioException if the text is invalid; names the faulty line */
    static Scenario read(String name, List<String> lines) {
        ScenarioText text = new ScenarioText(name);
        for (int i = 0; i < lines.size(); i++) {
            try {
                text.readLine(lines.get(i).strip());
            } catch (IllegalArgumentException e) {
                throw new ScenarioException("scenario " + name + ", line " + (i + 1) + ": " + e.getMessage());
            }
        }
        return text.scenario(String.join("\n", lines) + "\n");
    }

    private void readLine(String line) {
        Matcher fault = FAULT.matcher(line);
        Matcher setting = SETTING.matcher(line);
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        }
        if (line.equals("then")) {
            act++;
        } else if (fault.matches()) {
            faults.add(fault(fault.group(1), fault.group(2), fault.group(3) == null ? "0" : fault.group(3)));
        } else if (setting.matches()) {
            set(setting.group(1), setting.group(2));
        } else {
            throw new IllegalArgumentException(
                    "'" + line + "' is neither 'key = value' nor 'at SECONDS FAULT for SECONDS' nor 'then'");
        }
    }

    private Scenario.Fault fault(String begin, String fault, String hold) {
        if (Nemeses.named(fault).isEmpty()) {
            throw new IllegalArgumentException("there is no fault '" + fault + "'; choose from "
                    + String.join(", ", Nemeses.names())
                    + ", and n0, n1 or n2 in place of a role, as in kill-n1");
        }
        return new Scenario.Fault(act, seconds(begin), fault, seconds(hold));
    }

    private static Duration seconds(String text) {
        Duration duration = Duration.ofMillis(Math.round(Double.parseDouble(text) * 1000));
        if (duration.compareTo(LATEST) > 0) {
            throw new IllegalArgumentException(text + " s is more than an hour");
        }
        return duration;
    }

    private void set(String key, String value) {
        switch (key) {
            case "showed" -> showed = value;
            case "flush" -> flush = oneOf(FlushMode.class, key, value);
            case "client" -> client = oneOf(LoadSpec.ClientKind.class, key, value);
            case "client.version" -> stockVersion = StockVersion.numbered(value);
            case "rate" -> rate = number(key, value, 1_000_000);
            case "gap" -> gapSeconds = number(key, value, 3600);
            case "groups" -> groups = number(key, value, MOST_GROUPS);
            case "heap" -> heapMiB = number(key, value, 64, 65_536);
            case "slaves" -> slaves = number(key, value, 0, 2);
            case "site.voters" -> siteVoters = number(key, value, 2, 3);
            case "fill" -> fillMiB = number(key, value, 4096);
            case "workloads" -> workloads = Workloads.named(value);
            default -> {
                if (!key.startsWith(BROKER)) {
                    throw new IllegalArgumentException("unknown key '" + key
                            + "'; choose from showed, flush, client, client.version, rate, gap, groups, heap, slaves, fill,"
                            + " site.voters, workloads, and broker.KEY");
                }
                brokerSettings.put(key.substring(BROKER.length()), value);
                requireKnown(Map.of(key.substring(BROKER.length()), value));
            }
        }
    }

    private static void requireKnown(Map<String, String> settings) {
        try {
            List<String> warnings = BrokerConfig.of(settings, Path.of("")).warnings();
            if (!warnings.isEmpty()) {
                throw new IllegalArgumentException(String.join("; ", warnings));
            }
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static <E extends Enum<E>> E oneOf(Class<E> type, String key, String value) {
        for (E constant : type.getEnumConstants()) {
            if (constant.name().toLowerCase(Locale.ROOT).equals(value)) {
                return constant;
            }
        }
        List<String> words = new ArrayList<>();
        for (E constant : type.getEnumConstants()) {
            words.add(constant.name().toLowerCase(Locale.ROOT));
        }
        throw new IllegalArgumentException(key + " must be " + String.join(" or ", words) + ", got '" + value + "'");
    }

    private static int number(String key, String value, int most) {
        return number(key, value, 1, most);
    }

    private static int number(String key, String value, int least, int most) {
        try {
            int number = Integer.parseInt(value);
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw new IllegalArgumentException(
                key + " must be a number from " + least + " to " + most + ", got '" + value + "'");
    }

    private Scenario scenario(String whole) {
        if (showed.isEmpty()) {
            throw new ScenarioException("scenario " + name + " does not say what it showed: showed = ...");
        }
        if (faults.isEmpty()) {
            throw new ScenarioException("scenario " + name + " has no fault: at SECONDS FAULT for SECONDS");
        }
        if (siteVoters == 0 && workloads.stream().anyMatch(Workload::needsTwoSites)) {
            throw new ScenarioException("scenario " + name + " has a workload that needs two sites: site.voters = 2");
        }
        return new Scenario(
                name,
                whole,
                showed,
                workloads,
                client,
                stockVersion,
                rate,
                Duration.ofSeconds(gapSeconds),
                flush,
                groups,
                heapMiB,
                slaves,
                siteVoters,
                brokerSettings,
                fillMiB,
                faults);
    }
}
