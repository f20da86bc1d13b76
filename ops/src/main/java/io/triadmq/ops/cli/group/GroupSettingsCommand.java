package io.triadmq.ops.cli.group;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Json;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Shows all settings of a consumer group. */
@Command(
        name = "settings",
        description = "Show a consumer group's settings per broker group.",
        footer = "triad group settings billing",
        mixinStandardHelpOptions = true)
final class GroupSettingsCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.")
    private String group;

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            Listing listing = new Listing("broker", "name", "value");
            admin.consumerGroups()
                    .settingsOf(group)
                    .forEach((broker, settings) -> Json.of(settings)
                            .properties()
                            .forEach(each -> listing.row(broker, each.getKey(), plain(each.getValue()))));
            if (listing.isEmpty()) {
                throw KnownGroup.missing(group);
            }
            output.show(listing);
        }
        return ExitCode.OK;
    }

    /** Unwraps a JSON string, so that it prints without quotes. */
    private static Object plain(JsonNode value) {
        return value.isString() ? value.stringValue(null) : value;
    }
}
