package io.triadmq.ops.imports;

import java.io.Reader;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.resolver.Resolver;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.io.IOContext;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;
import tools.jackson.dataformat.yaml.YAMLReadFeature;

/**
 * Creates parsers for the scalars of YAML 1.1, which RocketMQ's files use: {@code yes} is true, {@code ~} is null and {@code 010} is 8.
 * Jackson follows YAML 1.2, and would read these as strings.
 */
final class Yaml11Factory extends YAMLFactory {
    private static final long serialVersionUID = 1L;

    Yaml11Factory() {
        super(YAMLFactory.builder()
                .loadSettings(LoadSettings.builder()
                        .setSchema(new Scalars())
                        .setCodePointLimit(Integer.MAX_VALUE)
                        .build())
                .disable(YAMLReadFeature.EMPTY_STRING_AS_NULL)
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION));
    }

    @Override
    protected YAMLParser _createParser(ObjectReadContext context, IOContext io, Reader reader) {
        return new YAMLParser(
                context,
                io,
                _getBufferRecycler(),
                _streamReadFeatures,
                _formatReadFeatures,
                _loadSettings,
                reader,
                /* ownsReader= */ false) {
            @Override
            protected @Nullable Boolean _matchYAMLBoolean(String value, int length) {
                return switch (value.toLowerCase(Locale.ROOT)) {
                    case "true", "yes", "on" -> true;
                    case "false", "no", "off" -> false;
                    default -> null;
                };
            }

            // Jackson would read an alias as the text of its name.
            @Override
            public JsonToken nextToken() {
                JsonToken token = super.nextToken();
                if (isCurrentAlias()) {
                    throw new StreamReadException(this, "YAML aliases are not supported");
                }
                return token;
            }
        };
    }

    private static final class Scalars extends JsonSchema {
        private static final Set<Tag> TYPES = Set.of(Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.NULL);

        @Override
        public ScalarResolver getScalarResolver() {
            Resolver resolver = new Resolver();
            return (value, implicit) -> {
                String name = resolver.resolve(NodeId.scalar, value, implicit).getValue();
                // Jackson compares tags by identity.
                return TYPES.stream()
                        .filter(type -> type.getValue().equals(name))
                        .findAny()
                        .orElse(Tag.STR);
            };
        }
    }
}
