package io.distsync.boot.internal.config.file;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.util.StringUtils;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Flattens the documents of a YAML file to the keys that Spring Boot would use. It constructs no objects, and scalars keep their
 * text: {@code 1.10} and {@code no} do not become {@code 1.1} and {@code false}.
 */
public final class YamlParser {

    /** Aliases can make a small file expand exponentially, or refer to itself. */
    private static final int MAX_NODES = 100_000;

    private static final int MAX_DEPTH = 50;
    private static final Pattern AMBIGUOUS_NUMBER = Pattern.compile("[-+]?0[0-9b].*|.*[_:].*");
    private static final Set<Tag> SCALAR_TAGS = Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.NULL, Tag.TIMESTAMP);

    private final FileEntries entries;
    private int visited;

    private YamlParser(FileEntries entries) {
        this.entries = entries;
    }

    public static void parse(String text, FileEntries entries) {
        YamlParser parser = new YamlParser(entries);
        for (Node root : parser.compose(text)) {
            parser.flatten("", parser.mapping(root), 0);
            entries.endDocument();
        }
    }

    /** Omits the messages of SnakeYAML, because they quote the file. */
    private List<Node> compose(String text) {
        try {
            return composeAll(text);
        } catch (MarkedYAMLException e) {
            // SnakeYAML rejects some trailing tabs, which spreadsheets add for empty cells.
            String trimmed = text.lines()
                    .map(line -> StringUtils.trimTrailingCharacter(line, '\t'))
                    .collect(Collectors.joining("\n", "", text.endsWith("\n") ? "\n" : ""));
            if (trimmed.length() < text.length()) {
                return compose(trimmed);
            }
            String remedy = e.getProblem().contains("(TAB)")
                    ? "replace the tab with spaces"
                    : "check the indentation, and put values with special characters in single quotes";
            throw entries.problem(
                    e.getProblemMark().getLine() + 1,
                    "invalid YAML at column " + (e.getProblemMark().getColumn() + 1) + "; " + remedy);
        } catch (YAMLException e) {
            throw entries.problem("the YAML has an unprintable character or more than " + MAX_DEPTH + " levels");
        }
    }

    private List<Node> composeAll(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(MAX_NODES);
        Composer composer = new Composer(new BoundedParser(text, options), new Resolver(), options);
        List<Node> documents = new ArrayList<>();
        while (composer.checkNode()) {
            documents.add(composer.getNode());
        }
        documents.removeIf(document -> document.getTag().equals(Tag.NULL));
        return documents;
    }

    /** Stops before the nodes of a large file fill the memory. */
    private final class BoundedParser extends ParserImpl {

        private int nodes;

        BoundedParser(String text, LoaderOptions options) {
            super(new StreamReader(text), options);
        }

        @Override
        public Event getEvent() {
            Event event = super.getEvent();
            if (event instanceof NodeEvent && ++nodes > MAX_NODES) {
                throw entries.problem(
                        event.getStartMark().getLine() + 1, "a file may have at most " + MAX_NODES + " nodes");
            }
            return event;
        }
    }

    private void flatten(String key, Node node, int depth) {
        count(node, depth);
        if (node instanceof MappingNode mapping) {
            List<NodeTuple> members = members(mapping, depth);
            if (members.isEmpty() && !key.isEmpty()) {
                entries.addEmptyMap(key, line(node));
            }
            for (NodeTuple member : members) {
                flatten(entries.child(key, name(member), line(member.getKeyNode())), member.getValueNode(), depth + 1);
            }
        } else if (node instanceof SequenceNode sequence) {
            if (sequence.getValue().isEmpty()) {
                entries.add(key, "", line(node));
            }
            for (int i = 0; i < sequence.getValue().size(); i++) {
                flatten(key + "[" + i + "]", sequence.getValue().get(i), depth + 1);
            }
        } else {
            entries.add(key, text((ScalarNode) node), line(node));
        }
    }

    /** Returns the members of a mapping, followed by the members from {@code <<} that it does not override. */
    private List<NodeTuple> members(MappingNode mapping, int depth) {
        List<NodeTuple> members = new ArrayList<>();
        List<Node> merged = new ArrayList<>();
        for (NodeTuple member : mapping.getValue()) {
            count(mapping, depth);
            if (!member.getKeyNode().getTag().equals(Tag.MERGE)) {
                members.add(member);
            } else if (member.getValueNode() instanceof SequenceNode sequence) {
                merged.addAll(sequence.getValue());
            } else {
                merged.add(member.getValueNode());
            }
        }
        Set<String> names = members.stream().map(this::name).collect(Collectors.toCollection(HashSet::new));
        for (Node source : merged) {
            count(source, depth);
            members(mapping(source), depth + 1).stream()
                    .filter(member -> names.add(name(member)))
                    .forEach(members::add);
        }
        return members;
    }

    private MappingNode mapping(Node node) {
        if (node instanceof MappingNode mapping) {
            return mapping;
        }
        throw entries.problem(line(node), "expected 'key: value', with a space after the colon");
    }

    private String name(NodeTuple member) {
        if (member.getKeyNode() instanceof ScalarNode key) {
            return key.getTag().equals(Tag.INT) || key.getTag().equals(Tag.FLOAT)
                    ? "[" + key.getValue() + "]"
                    : key.getValue();
        }
        throw entries.problem(line(member.getKeyNode()), "a key must be text; put a key with [ ] in quotes");
    }

    private String text(ScalarNode scalar) {
        Tag tag = scalar.getTag();
        if (!SCALAR_TAGS.contains(tag)) {
            throw entries.problem(line(scalar), "tags are not supported; put a value that begins with ! in quotes");
        }
        if ((tag.equals(Tag.INT) || tag.equals(Tag.FLOAT))
                && AMBIGUOUS_NUMBER.matcher(scalar.getValue()).matches()) {
            throw entries.problem(
                    line(scalar),
                    "YAML versions disagree on numbers with a leading zero, _ or :; write a plain number, or put text in quotes");
        }
        return tag.equals(Tag.NULL) ? "" : scalar.getValue();
    }

    private void count(Node node, int depth) {
        if (++visited > MAX_NODES || depth > MAX_DEPTH) {
            throw entries.problem(
                    line(node),
                    "the document expands to more than " + MAX_NODES + " nodes or " + MAX_DEPTH + " levels");
        }
    }

    private static int line(Node node) {
        return node.getStartMark().getLine() + 1;
    }
}
