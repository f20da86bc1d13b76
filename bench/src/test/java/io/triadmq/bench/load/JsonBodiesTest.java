package io.triadmq.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.protocol.json.JsonMappers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;

class JsonBodiesTest {
    @Test
    void bodies_areJsonOfTheGivenSize_andCompressLikeRealEvents() throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(compressed)) {
            for (int number = 0; number < 64; number++) {
                byte[] body = JsonBodies.body(number, 1024);
                assertEquals(1024, body.length);
                assertFalse(JsonMappers.plain().readTree(body).path("items").isEmpty());
                out.write(body);
            }
        }
        assertEquals(4.5, 64 * 1024.0 / compressed.size(), 1);
    }
}
