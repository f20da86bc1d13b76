package io.triadmq.ops.imports;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingsFileTest {
    @ParameterizedTest
    @CsvSource(delimiter = '#', commentCharacter = '~', quoteCharacter = '`', textBlock = """
            {"groupname":"g"}                                      # did you mean 'groupName'
            {"groupName":"g","retryMaxTime":3}                     # did you mean 'retryMaxTimes'
            {"brokr":"broker-a","settings":{"topicName":"A"}}      # did you mean 'broker'
            {"readQueueNums":2}                                    # needs the key topicName
            {"topicName":"A","readQueueNums":4.5}                  # expected a whole number
            {"topicName":"A","readQueueNums":""}                   # expected a whole number
            {"topicName":"A","order":"perhaps"}                    # expected true or false
            {"topicName":"A","attributes":"+message.type=FIFO"}    # expected an object
            "A"                                                    # is not an entry
            """)
    void invalidEntry_isNamed(String entry, String cause) throws IOException {
        Findings findings = new Findings();
        SettingsFile.parse("[" + entry + "]", findings);
        assertTrue(findings.errors().contains(cause), findings.errors());
    }
}
