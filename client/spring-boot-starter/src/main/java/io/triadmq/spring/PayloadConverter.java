package io.triadmq.spring;

import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * Converts between payloads and message bodies. Declare a bean of this type to replace JSON. Must be thread-safe.
 *
 * <p>By default the starter converts JSON without default typing, so the listener's parameter decides the class. The
 * starter takes the first of these: the {@code JsonMapper} bean of Jackson 3, the {@code ObjectMapper} bean of Jackson
 * 2, or its own Jackson 2 mapper with Spring Boot's defaults. Among several beans of one kind, it takes only a primary
 * one.
 *
 * <p>The starter recognizes the parse errors of Jackson, protobuf and the JDK. It retries other failures of a
 * converter, such as an unreachable schema registry, so a converter for another format throws
 * {@code DeadLetterException} for a malformed body.
 */
public interface PayloadConverter {
    byte[] toBody(Object payload) throws IOException;

    /**
     * Reads a body. A {@link DeadLetterException}, a parser's report of malformed input, or a null result makes the message a dead
     * letter. After any other exception it is retried.
     *
     * @param type the listener's parameter type, with its type arguments
     */
    @Nullable
    Object fromBody(byte[] body, Type type) throws IOException;
}
