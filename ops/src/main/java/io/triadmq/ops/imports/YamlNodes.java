package io.triadmq.ops.imports;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads YAML as nodes, which keep their line numbers and their text as written: {@code 007} stays {@code 007}. The file holds
 * passwords, so no message quotes its source text.
 */
public final class YamlNodes {
    /** The indentation, dash and key of a line, with the spaces after them. */
    private static final Pattern LINE_START = Pattern.compile("(?m)^[- \\u00A0]*+(?:\\w++:[ \\u00A0]*+)?");

    private final Findings findings;

    public YamlNodes(Findings findings) {
        this.findings = findings;
    }

    /** @throws IOException if the text is not YAML */
    public static List<Node> documents(String text) throws IOException {
        LoaderOptions options = new LoaderOptions();
        options.setMergeOnCompose(true);
        options.setMaxAliasesForCollections(100_000);
        options.setCodePointLimit(Integer.MAX_VALUE);
        List<Node> documents = new ArrayList<>();
        try {
            new Yaml(options)
                    .composeAll(new StringReader(withPlainSpaces(text)))
                    .forEach(documents::add);
        } catch (MarkedYAMLException e) {
            Mark at = e.getProblemMark();
            String where = at == null ? "" : "line " + (at.getLine() + 1) + ", column " + (at.getColumn() + 1) + ": ";
            throw new IOException(where + "invalid YAML: " + cause(String.valueOf(e.getProblem())));
        } catch (YAMLException e) {
            throw new IOException("invalid YAML: " + e.getMessage());
        }
        return documents;
    }

    /** Text copied from a web page has no-break spaces. Those inside a value are kept. */
    private static String withPlainSpaces(String text) {
        return LINE_START.matcher(text).replaceAll(start -> start.group().replace('\u00A0', ' '));
    }

    /** The parser's message, or a generic hint if that message could quote part of a password. */
    private static String cause(String problem) {
        if (problem.contains("(TAB)")) {
            return "indent with spaces, not tabs";
        }
        boolean structural = problem.startsWith("expected <")
                || problem.startsWith("could not find expected")
                || problem.endsWith("not allowed here")
                || problem.contains("end of stream");
        return structural ? problem : "put a value with special characters such as * & ! @ % \\ in single quotes";
    }

    public static String where(Node node) {
        return "line " + (node.getStartMark().getLine() + 1);
    }

    public static boolean isEmpty(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    /** The values of a mapping by key. Reports unknown and repeated keys. */
    public Map<String, Node> mapping(Node node, String what, Set<String> known) {
        Map<String, Node> values = new HashMap<>();
        if (!(node instanceof MappingNode mapping)) {
            findings.error(where(node), "expected " + what + " as lines of the form 'key: value'");
            return values;
        }
        for (NodeTuple tuple : mapping.getValue()) {
            String key = tuple.getKeyNode() instanceof ScalarNode scalar ? scalar.getValue() : "";
            String where = where(tuple.getKeyNode());
            if (!known.contains(key)) {
                // In {secretKey:abc} the value is a part of the key, and in {secretKey: a,b} a part of it is a key.
                boolean mayBeValue = mapping.getFlowStyle() == FlowStyle.FLOW && isEmpty(tuple.getValueNode());
                findings.unknownKey(where, mayBeValue ? "..." : key.replaceAll("[:=].*", ""), known);
            } else if (values.put(key, tuple.getValueNode()) != null) {
                findings.error(where, "the key " + key + " appears twice");
            }
        }
        return values;
    }

    /** The non-empty items of a list; none when the key is absent or has no value. */
    public List<Node> list(Map<String, Node> mapping, String key) {
        Node node = mapping.get(key);
        if (node instanceof SequenceNode list) {
            return list.getValue().stream().filter(item -> !isEmpty(item)).toList();
        }
        if (node != null && !isEmpty(node)) {
            findings.error(where(node), key + " must be a list, with '- ' before each item");
        }
        return List.of();
    }

    /** The text of a scalar; null when it is absent or empty. */
    @Nullable
    public String text(@Nullable Node node, String what) {
        if (node instanceof ScalarNode scalar) {
            return isEmpty(scalar) || scalar.getValue().isBlank() ? null : scalar.getValue();
        }
        if (node != null) {
            findings.error(where(node), what + " must be a single value");
        }
        return null;
    }
}
