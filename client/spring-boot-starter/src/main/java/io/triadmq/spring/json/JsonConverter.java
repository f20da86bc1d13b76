package io.triadmq.spring.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.triadmq.spring.PayloadConverter;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Passes {@code byte[]} and {@code String} through, and converts everything else as JSON. Thread-safe. */
public abstract class JsonConverter implements PayloadConverter {
    private static final Logger LOG = LoggerFactory.getLogger(JsonConverter.class);

    JsonConverter() {}

    /**
     * Uses the application's mapper bean, of Jackson 3 or else of Jackson 2, or a mapper with Spring Boot's defaults. Logs a warning
     * if that leaves all mapper beans of Jackson 2 unused.
     */
    public static PayloadConverter of(BeanFactory beans) {
        boolean hasJackson3 =
                ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", JsonConverter.class.getClassLoader());
        PayloadConverter converter = hasJackson3 ? Jackson3Converter.ofMapperBean(beans) : null;
        if (converter != null) {
            warnOfUnusedMappers(beans, "the mapper bean of Jackson 3");
            return converter;
        }
        converter = Jackson2Converter.ofMapperBean(beans);
        if (converter != null) {
            return converter;
        }
        warnOfUnusedMappers(beans, "its default mapper");
        return Jackson2Converter.withDefaults();
    }

    /**
     * Spring Boot declares a Jackson 3 mapper by itself, so an application may expect its own Jackson 2 mapper to apply. The starter
     * cannot prefer that mapper: the stored messages and the running instances have the JSON of the other one.
     */
    private static void warnOfUnusedMappers(BeanFactory beans, String used) {
        List<String> unused = beans instanceof ListableBeanFactory listable
                ? List.of(listable.getBeanNamesForType(ObjectMapper.class))
                : List.of();
        if (!unused.isEmpty()) {
            LOG.warn(
                    "TriadMQ converts payloads with {}, and not with the Jackson 2 mapper beans {}. To choose a mapper, declare a"
                            + " PayloadConverter bean; see docs/develop/spring.md#choosing-the-json-mapper",
                    used,
                    unused);
        }
    }

    @Override
    public final byte[] toBody(Object payload) throws IOException {
        if (payload instanceof byte[] bytes) {
            return bytes.clone(); // the caller may reuse its array before the transaction commits
        }
        return payload instanceof String text ? text.getBytes(UTF_8) : write(payload);
    }

    @Override
    public final @Nullable Object fromBody(byte[] body, Type type) throws IOException {
        if (type.equals(byte[].class)) {
            return body;
        }
        if (type.equals(String.class)) {
            try {
                return UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
            } catch (CharacterCodingException e) {
                throw new IOException("the body is not UTF-8", e);
            }
        }
        return read(body, type instanceof Class<?> plain ? ClassUtils.resolvePrimitiveIfNecessary(plain) : type);
    }

    abstract byte[] write(Object payload) throws IOException;

    /** Must not use Jackson's default typing, with which the sender chooses the classes to instantiate. */
    abstract @Nullable Object read(byte[] body, Type type) throws IOException;
}
