package io.triadmq.broker.service.catalog.setting;

import io.triadmq.broker.service.catalog.setting.SettingSupport.Scope;
import io.triadmq.broker.service.catalog.setting.SettingSupport.Treatment;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Finds the RocketMQ settings of a consumer group or a topic that TriadMQ accepts but ignores, so that the operator
 * gets a warning. The input is RocketMQ's JSON.
 */
public final class IgnoredSettings {
    private static final Logger LOG = LoggerFactory.getLogger(IgnoredSettings.class);
    private static final int MAX_LOGGED_CHARS = 600;

    private IgnoredSettings() {}

    /** @param scope {@link Scope#GROUP} or {@link Scope#TOPIC} */
    public static List<String> in(Scope scope, JsonNode settings, Treatment treatment) {
        List<String> found = new ArrayList<>();
        for (SettingSupport row : SettingSupport.of(scope)) {
            if (row.treatment() == treatment) {
                JsonNode value = settings.path(row.name());
                row.warning(value.isContainer() ? value.toString() : value.asString(""))
                        .ifPresent(found::add);
            }
        }
        Scope attributes = scope == Scope.GROUP ? Scope.GROUP_ATTRIBUTE : Scope.TOPIC_ATTRIBUTE;
        for (Map.Entry<String, JsonNode> attribute : settings.path("attributes").properties()) {
            // Earlier releases stored the attributes of consumer groups with their signs.
            SettingSupport row =
                    SettingSupport.ofAttribute(attributes, attribute.getKey().replace("+", ""));
            if (row.treatment() == treatment) {
                row.warning(attribute.getValue().asString("")).ifPresent(found::add);
            }
        }
        String policy = RetryBackoff.problemOf(settings.path("groupRetryPolicy"));
        if (policy != null && treatment == Treatment.CONDITION) {
            found.add(policy + ", so the delay levels apply");
        }
        return found;
    }

    /** @param subject such as {@code topic Orders} */
    public static NodeCondition condition(String subject, List<String> warnings) {
        return ConditionKind.SETTING_IGNORED.of(
                subject,
                subject + ": " + String.join("; ", warnings),
                "correct or remove the setting; see docs/reference/settings.md#topics-consumer-groups-and-sdks");
    }

    /** Logs one line, if there are warnings. Clients choose the text, so it is cut and loses its control characters. */
    public static void log(String subject, List<String> warnings) {
        if (!warnings.isEmpty()) {
            String text = subject + ": " + String.join("; ", warnings);
            LOG.warn(
                    "event=setting-ignored {}",
                    text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARS)).replaceAll("\\p{Cntrl}", " "));
        }
    }
}
