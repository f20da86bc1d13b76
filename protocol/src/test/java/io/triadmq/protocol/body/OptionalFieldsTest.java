package io.triadmq.protocol.body;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.triadmq.protocol.body.ConsumeStats.OffsetWrapper;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.identity.GroupIdentity;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Pins which fields a record always writes and which only when they are set. Peers of 0.8.0 read and write this JSON. */
final class OptionalFieldsTest {
    static List<Arguments> records() {
        return List.of(
                arguments(
                        OffsetWrapper.class,
                        "'brokerOffset':0,'consumerOffset':0,'lastTimestamp':0,'pullOffset':0",
                        "'acknowledgedAhead':2,'lagMillis':0"),
                arguments(
                        ClientConnection.class,
                        "'clientAddr':'','clientId':'','language':'','version':0",
                        "'pops':true"),
                arguments(
                        CatalogStatus.class,
                        "'digest':0,'entries':0,'members':[],'differences':[]",
                        "'ownership':{'clusterId':'c','owner':'a','epoch':1,'sequence':2},'takingOver':true"),
                arguments(
                        GroupIdentity.class,
                        "'founded':0,'recovered':0,'established':false",
                        "'groupId':'g','ancestors':[3,4]"),
                arguments(
                        NodeCondition.class,
                        "'kind':'k'",
                        "'topic':'t','consumerGroup':'g','team':'pay','nonBlocking':true"),
                arguments(
                        GroupStory.class,
                        "'state':'DONE','timeMillis':0,'ahead':0,'rewoundMillis':0,'mayBeProcessed':false",
                        "'wanted':false,'nonNumber':'a=b'"),
                arguments(
                        MessageStory.class,
                        "'state':'IN_QUEUE','storedMillis':0,'queuedMillis':0,'dueMillis':0,'checks':0,'producerAbsent':false,'groups':[],'groupsOmitted':false,'fromOutbox':false",
                        "'producerGroup':'p'"),
                arguments(NodeStatus.class, """
                        'number':0,'serving':false,'term':0,'firstIndex':0,'lastIndex':0,'durableIndex':0,'committedIndex':0,
                        'appliedIndex':0,'minPosition':0,'endPosition':0,'pid':0,'startMillis':0,'featureLevel':8,'knownLevel':8,
                        'roster':[],'lastTerm':0,'storeId':0""", """
                        'identity':{'groupId':'g','founded':1,'recovered':2,'established':true},'timeMillis':5,'stoppedCleanly':false,
                        'archiveLagMillis':0,'archivedOnlyBytes':7,'restricted':true,'zone':'z','consumerStates':true,'byRights':true"""));
    }

    @ParameterizedTest
    @MethodSource("records")
    void optionalFields_areAtTheTopLevel_andWrittenOnlyWhenSet(Class<?> type, String always, String optional)
            throws IOException {
        assertWrittenAsRead(type, always);
        assertWrittenAsRead(type, always + "," + optional);
    }

    private static void assertWrittenAsRead(Class<?> type, String fields) throws IOException {
        Object read = BodyCodec.MAPPER.readValue("{'a':[1]," + fields + ",'z':{}}", type);

        assertEquals(
                BodyCodec.MAPPER.readTree("{" + fields + "}"),
                BodyCodec.MAPPER.readTree(BodyCodec.MAPPER.writeValueAsString(read)));
    }
}
