package io.triadmq.spring.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.triadmq.spring.PayloadConverter;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/** JSON with Jackson 2, for an application without a mapper bean of Jackson 3. */
final class Jackson2Converter extends JsonConverter {
    private final ObjectMapper mapper;

    private Jackson2Converter(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    static @Nullable PayloadConverter ofMapperBean(BeanFactory beans) {
        ObjectMapper bean = beans.getBeanProvider(ObjectMapper.class).getIfUnique();
        if (bean == null
                || !JsonFactory.FORMAT_NAME_JSON.equals(bean.getFactory().getFormatName())) {
            return null;
        }
        boolean typing = bean.getDeserializationConfig().getDefaultTyper(bean.constructType(Object.class)) != null;
        // Many subclasses cannot be copied.
        return new Jackson2Converter(typing ? bean.copy().deactivateDefaultTyping() : bean);
    }

    static PayloadConverter withDefaults() {
        // Jackson 2 keeps its buffers per thread by default, so each short-lived virtual thread would allocate new
        // ones.
        JsonFactory factory = JsonFactory.builder()
                .recyclerPool(JsonRecyclerPools.newConcurrentDequePool())
                .build();
        return new Jackson2Converter(new ObjectMapper(factory)
                .findAndRegisterModules()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(
                        SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                        SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS));
    }

    @Override
    byte[] write(Object payload) throws IOException {
        return mapper.writeValueAsBytes(payload);
    }

    @Override
    @Nullable
    Object read(byte[] body, Type type) throws IOException {
        return mapper.readerFor(mapper.constructType(type))
                .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .readValue(body);
    }
}
