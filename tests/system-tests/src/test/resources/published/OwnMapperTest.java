package shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.triadmq.spring.PayloadConverter;
import io.triadmq.spring.json.JsonConverter;
import io.triadmq.testkit.EmbeddedCluster;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

/** PublishedStarterIT runs this with Spring Boot's Jackson 3 mapper, after it has put the manual's bean into {@link Choice}. */
@ExtendWith(OutputCaptureExtension.class)
class OwnMapperTest {
    private static final String WARNING = "and not with the Jackson 2 mapper beans [ownMapper]";

    record Packed(int parcelId) {}

    @EnableAutoConfiguration
    static class OwnMapper {
        @Bean
        ObjectMapper ownMapper() {
            return new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
        }
    }

    static class Choice {
        // BEAN
    }

    @Test
    void withoutAChoice_jackson3ConvertsAndTheLogSaysSo(CapturedOutput log) throws IOException {
        assertEquals("{\"parcelId\":1}", jsonWith(OwnMapper.class));
        assertTrue(log.getOut().contains(WARNING), log.getOut());
    }

    @Test
    void withTheBean_jackson2Converts(CapturedOutput log) throws IOException {
        assertEquals("{\"parcel_id\":1}", jsonWith(OwnMapper.class, Choice.class));
        assertFalse(log.getOut().contains(WARNING), log.getOut());
    }

    private static String jsonWith(Class<?>... sources) throws IOException {
        try (var cluster = EmbeddedCluster.start(1, Map.of());
                var context = SpringApplication.run(sources, new String[] {"--triadmq.name-servers=" + cluster.nameServers()})) {
            return new String(context.getBean(PayloadConverter.class).toBody(new Packed(1)), UTF_8);
        }
    }
}
