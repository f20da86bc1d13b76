package io.triadmq.ops.imports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.AccessFixture;
import io.triadmq.broker.remoting.RequestTable;
import io.triadmq.broker.remoting.access.AccessGate;
import io.triadmq.broker.service.access.Accounts;
import io.triadmq.broker.service.access.RuleCheck;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.transport.Connection;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imported accounts are put behind the broker's real access gate, which must decide as RocketMQ 4 does. */
final class PlainAclFileTest {
    private static final List<String> PERMISSIONS = List.of("DENY", "PUB", "SUB", "PUB|SUB");
    private static final String ANYWHERE = "172.16.0.1";

    private final Findings findings = new Findings();

    @Test
    void entry_replacesTheDefault_inEveryCombination() throws IOException {
        for (String byDefault : PERMISSIONS) {
            for (String own : PERMISSIONS) {
                String what = own + " over " + byDefault;
                PlainAccount topics = account(
                        "defaultGroupPerm: SUB", "defaultTopicPerm: " + byDefault, "topicPerms: [T=" + own + "]");
                assertEquals(own.contains("PUB"), allows(topics, send("T"), ANYWHERE), what);
                assertEquals(own.contains("SUB"), allows(topics, pull("G", "T"), ANYWHERE), what);
                assertEquals(byDefault.contains("PUB"), allows(topics, send("T2"), ANYWHERE), what);
                assertEquals(byDefault.contains("SUB"), allows(topics, pull("G", "T2"), ANYWHERE), what);
                assertEquals(byDefault.contains("SUB"), allows(topics, pull("G", "%DLQ%G"), ANYWHERE), what);
                assertFalse(allows(topics, createTopic(), ANYWHERE), what);

                PlainAccount groups = account(
                        "defaultTopicPerm: SUB", "defaultGroupPerm: " + byDefault, "groupPerms: [G=" + own + "]");
                assertEquals(own.contains("SUB"), allows(groups, pull("G", "T"), ANYWHERE), what);
                assertEquals(own.contains("SUB"), allows(groups, send("%RETRY%G"), ANYWHERE), what);
                assertEquals(byDefault.contains("SUB"), allows(groups, pull("G2", "T"), ANYWHERE), what);
                assertNull(RuleCheck.problemOf(topics.rules(), "C"), what);
                assertNull(RuleCheck.problemOf(groups.rules(), "C"), what);
            }
        }
        assertFalse(findings.warnings().isEmpty());
        findings.warnings().forEach(warning -> assertTrue(warning.contains("PUB allows nothing"), warning));
    }

    @Test
    void noBreakSpaces_countAsSpaces_exceptInAValue() throws IOException {
        String text = "accounts:\n-~accessKey:~app\n~~secretKey:~a~b\n~~defaultTopicPerm:~deny".replace('~', '\u00A0');
        assertEquals("a\u00A0b", PlainAclFile.parse(text, findings).get(0).secret());
        assertFalse(findings.hasErrors(), findings.errors());
    }

    @Test
    void missingDefaults_deny() throws IOException {
        assertFalse(allows(account("whiteRemoteAddress:", "topicPerms:"), send("T"), ANYWHERE));
    }

    @Test
    void admin_isASuperUser_onlyWithoutEntries() throws IOException {
        assertTrue(allows(account("admin: true", "defaultTopicPerm: DENY"), send("T"), ANYWHERE));
        PlainAccount limited = account("admin: true", "topicPerms: [T=PUB]");
        assertTrue(allows(limited, createTopic(), ANYWHERE));
        assertTrue(allows(limited, send("T"), ANYWHERE));
        assertFalse(allows(limited, send("T2"), ANYWHERE));
        assertTrue(findings.warnings().toString().contains("becomes a normal user"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            10.0.0.1 10.0.0.1 10.0.0.11
            10.0.0.1,10.0.0.2 10.0.0.2 10.0.0.3
            10.0.0.{1,2} 10.0.0.2 10.0.0.3
            10.0.1.* 10.0.1.7 10.0.11.7
            10.1.*.* 10.1.2.3 10.11.2.3
            10.0.0.5-20 10.0.0.20 10.0.0.21
            10.0.1-2.* 10.0.2.9 10.0.3.9
            fd00::1 fd00:0:0:0:0:0:0:1 fd00::2
            """)
    void whiteList_overridesDeny_onlyFromItsAddresses(String pattern, String inside, String outside)
            throws IOException {
        PlainAccount account = account("whiteRemoteAddress: '" + pattern + "'", "topicPerms: [T=DENY]");
        assertTrue(allows(account, send("T"), inside));
        assertFalse(allows(account, send("T"), outside));
        assertFalse(allows(account, createTopic(), inside));
        assertTrue(findings.warnings().toString().contains(pattern));
    }

    @Test
    void whatCannotBeExpressed_isNamed_andGrantsNothing() throws IOException {
        PlainAccount account = account("whiteRemoteAddress: 10.*.0.1", "topicPerms: [T*=PUB]");
        assertFalse(allows(account, send("T1"), "10.1.0.1"));
        PlainAclFile.parse("globalWhiteRemoteAddresses:\n- 10.10.103.*\n", findings);
        String warnings = findings.warnings().toString();
        for (String named : List.of("10.*.0.1 of app is not", "T*=PUB is not", "10.10.103.* is not")) {
            assertTrue(warnings.contains(named), warnings);
        }
    }

    @Test
    void anchorsAreResolved_andNumbersStayAsWritten() throws IOException {
        List<PlainAccount> accounts = PlainAclFile.parse("""
                dataVersion: [{counter: 1, timestamp: 2}]
                accounts:
                - &first {accessKey: one, secretKey: 01234567, topicPerms: [T=PUB]}
                - <<: *first
                  accessKey: two
                """, findings);
        assertFalse(findings.hasErrors(), findings.errors());
        assertEquals("01234567", accounts.get(1).secret());
        assertTrue(allows(accounts.get(1), send("T"), ANYWHERE));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', commentCharacter = '~', textBlock = """
            defaultTopicPerm: pub   # none of DENY, PUB, SUB
            topicPerms: [Orders]    # expected an entry
            topicPerms: Orders=PUB  # must be a list
            admin: perhaps          # expected true or false
            secretKey: other        # appears twice
            secretkey: other        # did you mean 'secretKey'
            """)
    void invalidLine_isNamed(String line, String cause) throws IOException {
        PlainAclFile.parse("accounts:\n- accessKey: app\n  secretKey: hidden\n  " + line, findings);
        assertTrue(findings.errors().startsWith("line 4: ") && findings.errors().contains(cause), findings.errors());
    }

    @ParameterizedTest
    @ValueSource(strings = {"*hidden", "@hidden", "'hidden", "hidden: x", "!a!hidden x"})
    void syntaxError_doesNotQuoteThePassword(String secret) {
        IOException failure = assertThrows(
                IOException.class,
                () -> PlainAclFile.parse("accounts:\n- accessKey: app\n  secretKey: " + secret, findings));
        assertTrue(failure.getMessage().startsWith("line 3"), failure.getMessage());
        assertFalse(failure.getMessage().contains("hidden"), failure.getMessage());
    }

    private PlainAccount account(String... lines) throws IOException {
        String text = "accounts:\n- accessKey: app\n  secretKey: hidden\n  " + String.join("\n  ", lines);
        List<PlainAccount> accounts = PlainAclFile.parse(text, findings);
        assertFalse(findings.hasErrors(), findings.errors());
        return accounts.get(0);
    }

    private static Command send(String topic) {
        return Command.request(RequestCode.SEND_MESSAGE).with("topic", topic);
    }

    private static Command pull(String group, String topic) {
        return Command.request(RequestCode.PULL_MESSAGE).with("topic", topic).with("consumerGroup", group);
    }

    private static Command createTopic() {
        return Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC).with("topic", "New");
    }

    private static boolean allows(PlainAccount account, Command request, String address) {
        Settings settings = new FixedSettings(new TreeMap<>(Map.of(
                Accounts.userSetting(account.name()), json(account.user()),
                Accounts.aclSetting("User:" + account.name()), json(account.rules()))));
        // The gate asks a connection only for its remote address.
        Connection connection = (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> new InetSocketAddress(address, 1));
        AtomicBoolean passed = new AtomicBoolean();
        new AccessGate(
                        AccessFixture.of(true, true, null),
                        new Accounts(settings),
                        (from, user) -> {},
                        null,
                        "C",
                        RequestTable::access,
                        (from, denied, authenticated, why) -> {},
                        (from, permitted, responder) -> passed.set(true))
                .handle(connection, RequestSignature.sign(request, account.name(), account.secret()), refusal -> {});
        return passed.get();
    }

    private static String json(Body body) {
        return new String(body.toJson(), StandardCharsets.UTF_8);
    }

    private record FixedSettings(SortedMap<String, String> values) implements Settings {
        @Override
        public String get(String name) {
            return values.get(name);
        }

        @Override
        public SortedMap<String, String> startingWith(String prefix) {
            return values.subMap(prefix, prefix + Character.MAX_VALUE);
        }

        @Override
        public long version() {
            return 1;
        }
    }
}
