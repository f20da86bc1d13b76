package io.triadmq.broker.store.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CatalogCodecTest {
    record Row(String password, int number, boolean enabled) {
        public boolean isEmpty() {
            return password.isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{\"password\":hunter2}", "{\"number\":\"hunter2\"}", "\"hunter2\"", "{\"password\":\"hunter2"})
    void invalidText_isRefusedWithoutItsContent(String json) {
        Exception error = assertThrows(IllegalArgumentException.class, () -> CatalogCodec.decode(json, Row.class));
        assertFalse(error.getMessage().contains("hunter2"), error.getMessage());
        assertNull(error.getCause());
    }

    @Test
    void missingAndNullPrimitives_unknownFields_andTrailingText_areAccepted() {
        assertEquals(
                new Row("p", 0, false),
                CatalogCodec.decode("{\"password\":\"p\",\"number\":null,\"later\":1} x", Row.class));
    }

    @Test
    void record_isWrittenWithItsComponentsInTheirOrder() {
        assertEquals("{\"password\":\"p\",\"number\":1,\"enabled\":true}", CatalogCodec.encode(new Row("p", 1, true)));
    }
}
