package io.triadmq.ops.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingDifferencesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            autoCreateSubscriptionGroup=true | autoCreateSubscriptionGroup=false         | triad group create
            autoCreateTopicEnable=true       | autoCreateTopicEnable=false               | triad topic create
            -                                | tls.server.mode=enforcing                 | tls.server.mode=permissive
            -                                | tls.server.mode=disabled                  | applications that use TLS
            -                                | tls.server.need.client.auth=require       | without a certificate
            -                                | authorizationEnabled=true                 | TriadMQ requires credentials
            authenticationEnabled=true       | authorizationEnabled=true                 | triad acl create
            aclEnable=true                   | authorizationEnabled=true                 | triad acl import
            aclEnable=true                   | -                                         | anyone can use
            -                                | subscription.rejectConflicts=incompatible | refuses a member
            transactionCheckMax=100          | transactionCheckMax=15                    | '100' in RocketMQ and '15'
            flushDiskType=SYNC_FLUSH         | flushDiskType=ASYNC_FLUSH                 | power cut
            defaultMessageRequestMode=POP    | -                                         | triad group mode
            """)
    void differenceThatApplicationsNotice_getsOneWarning(String rocket, String triad, String text) {
        List<String> warnings = SettingDifferences.of(only(rocket), only(triad));

        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).contains(text), warnings::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            autoCreateTopicEnable=false | autoCreateTopicEnable=true
            maxMessageSize=999          | maxMessageSize=1000
            flushDiskType=ASYNC_FLUSH   | flushDiskType=SYNC_FLUSH
            filterSupportRetry=false    | filterSupportRetry=true
            -                           | transactionTimeOut=6000
            -                           | tls.server.mode=permissive
            """)
    void harmlessDifference_getsNoWarning(String rocket, String triad) {
        assertEquals(List.of(), SettingDifferences.of(only(rocket), only(triad)));
    }

    private static UnaryOperator<String> only(String setting) {
        return key -> setting.startsWith(key + "=") ? setting.substring(key.length() + 1) : "";
    }
}
