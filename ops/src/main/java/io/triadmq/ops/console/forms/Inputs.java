package io.triadmq.ops.console.forms;

import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.attribute.Attribute;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads the fields of a {@link Form}. Each method throws a {@link Problem} that names the field and what it expects. */
public final class Inputs {
    private Inputs() {}

    /** One line that is not empty. */
    public static String line(ConsoleRequest request, String name) {
        String value = request.field(name);
        if (value.isEmpty()) {
            throw Problem.badInput("fieldEmpty", request.say(name));
        }
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw Problem.badInput("fieldControl", request.say(name));
        }
        return value;
    }

    public static int number(ConsoleRequest request, String name, int min, int max) {
        String value = request.field(name);
        if (!value.matches("\\d{1,9}") || Integer.parseInt(value) < min || Integer.parseInt(value) > max) {
            throw Problem.badInput("fieldNumber", request.say(name), min, max, value);
        }
        return Integer.parseInt(value);
    }

    public static String oneOf(ConsoleRequest request, String name, String... values) {
        if (!List.of(values).contains(request.field(name))) {
            throw Problem.badInput("fieldChoice", request.say(name), String.join(", ", values));
        }
        return request.field(name);
    }

    /** The text in an attribute's own field; empty if the attribute is not to be set. */
    public static String attribute(ConsoleRequest request, Attribute<?> attribute) {
        String name = UiTexts.nameOf(attribute);
        String value = request.field(name);
        if (!value.isEmpty() && attribute.type().parser().apply(value).isEmpty()) {
            throw Problem.badInput(
                    "fieldLimits", request.say(name), attribute.type().limits(), value);
        }
        return value;
    }

    /** At least one of these values. */
    public static List<String> someOf(ConsoleRequest request, String name, List<String> values) {
        if (request.all(name).isEmpty() || !values.containsAll(request.all(name))) {
            throw Problem.badInput("fieldChoice", request.say(name), String.join(", ", values));
        }
        return values.stream().filter(request.all(name)::contains).toList();
    }

    /** Lines of the form {@code name=value}; blank lines are skipped. */
    public static SortedMap<String, String> pairs(ConsoleRequest request, String name) {
        SortedMap<String, String> pairs = new TreeMap<>();
        for (String line :
                request.raw(name).lines().filter(each -> !each.isBlank()).toList()) {
            String[] parts = line.split("=", 2);
            if (parts.length < 2
                    || parts[0].isBlank()
                    || parts[1].isBlank()
                    || pairs.put(parts[0].strip(), parts[1].strip()) != null) {
                throw Problem.badInput("fieldPairs", request.say(name), line);
            }
        }
        return pairs;
    }

    /** The text that {@link #pairs} reads. */
    public static String lines(Map<String, String> pairs) {
        return new TreeMap<>(pairs)
                .entrySet().stream()
                        .map(pair -> pair.getKey() + "=" + pair.getValue())
                        .collect(Collectors.joining("\n"));
    }
}
