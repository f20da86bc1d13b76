package io.triadmq.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Histories in which a catalog without an owner loses, reorders or stalls messages, or lets a deleted user in. */
@Tag("release")
final class MetadataIT {

    private static final String TWO = "broker groups of [1, 1] nodes, 1 NameServer(s)";
    private static final String THREE = "broker groups of [1, 1, 1] nodes, 1 NameServer(s)";
    private static final String ORDERS = """
            triad catalog own broker-a
            triad topic create Orders --queues 2
            start consumer group orderly-Orders-from-first
            start a keyed producer of Orders
            wait 2 s
            """;

    /** A step that is not possible at its turn would be skipped. */
    private static Run play(String setup, String steps) {
        History history = History.parse("seed 1\n" + setup + "\n" + steps);
        Run run = Run.replay(history);
        assertEquals(
                List.of(), run.findings().keySet().stream().map(run::describe).toList());
        assertEquals(steps.lines().toList(), run.history().steps().subList(0, run.steps.size() - 1));
        return run;
    }

    private static void assertFlows(String setup, String steps) {
        assertEquals("", play(setup, steps).status);
    }

    /** The steps may have commands that the simulated operator does not offer. */
    private static void assertStatusSays(String error, String steps) {
        String all = steps + "triad status\n";
        Run run = Run.replay(
                History.parse("seed 1\n" + TWO + "\n" + all),
                cluster -> menu -> all.lines()
                        .filter(step -> step.matches("triad (status|kv|broker drain).*"))
                        .forEach(step -> menu.offer(StepMenu.Family.QUEUE_CHANGES, cluster::triad, "%s", step)));

        String status = run.steps.get(run.steps.size() - 2).output();
        assertTrue(status.contains("exit code 1") && status.contains(error), run.describe("status"));
    }

    @Test
    void deletionInARehearsal_staysThere() {
        assertFlows(TWO, ORDERS + """
                back up broker-a
                lab: restore broker-a with --rename as broker-x
                lab: triad topic delete Orders
                lab: give broker-x production's NameServers by a restart
                wait 8 s
                """);
    }

    @Test
    void lateDeletion_sparesTheNewTopic() {
        assertFlows(THREE, """
                triad catalog own broker-a
                triad topic create Orders --queues 2 -g broker-c
                start a keyed producer of Orders
                stop broker-c
                triad topic delete Orders
                stop broker-b, and start broker-c
                triad topic create Orders --queues 2
                wait 8 s
                start broker-b
                """);
    }

    @Test
    void staleMember_doesNotConfirmThatADeletedTopicExists() {
        play(TWO, ORDERS + """
                crash broker-b
                triad topic delete Orders
                triad topic purge Orders
                stop broker-a, and start broker-b
                triad topic create Orders
                wait 4 s
                """);
    }

    @Test
    void cutOffMember_doesNotConfirmThatADeletedTopicExists() {
        Run run = play(TWO, ORDERS + """
                cut broker-b off from broker-a
                triad topic delete Orders
                triad topic create Orders
                """);
        String answer = run.steps.get(run.steps.size() - 2).output();
        assertTrue(answer.contains("cannot confirm that topic Orders exists: broker group broker-b"), answer);
    }

    @Test
    void restartedNode_servesNoMessageOfTheDeletedTopic_atTheNewTopicsOffsets() {
        assertFlows("broker groups of [3] nodes, 1 NameServer(s)", """
                triad topic create Orders --queues 2
                start consumer group orderly-Orders-from-first
                start a keyed producer of Orders
                start a transactional producer of Orders
                wait 2 s
                crash broker-a
                start broker-a
                triad topic delete Orders
                triad topic create Orders --queues 2
                crash broker-a
                start broker-a
                """);
    }

    @Test
    void consumerThatWasCutOff_whileItsTopicWasCreatedAgain_skipsNothing() {
        assertFlows("broker groups of [1] nodes, 1 NameServer(s)", """
                triad topic create Orders --queues 2
                start consumer group concurrent-Orders-from-first
                start a keyed producer of Orders
                wait 4 s
                cut broker-a off from the consumers
                crash node broker-a/n0
                start node broker-a/n0
                triad topic delete Orders
                triad topic create Orders --queues 2
                wait 20 s
                heal the network
                """);
    }

    @Test
    void restoredOwner_doesNotConfirmThatADeletedTopicExists() {
        Run run = play(TWO, ORDERS + """
                back up broker-a
                triad topic delete Orders
                stop broker-b
                stop broker-a and restore it
                wait 20 s
                triad topic create Orders
                """);
        String answer = run.steps.get(run.steps.size() - 2).output();
        assertTrue(answer.contains("cannot confirm that topic Orders exists: broker group broker-a"), answer);
    }

    @ParameterizedTest
    @CsvSource({"+480,+0", "+0,-480"})
    void laterRestore_supersedesAnEarlierOne_whateverTheClocksSaid(String first, String second) {
        String restore = """
                set the clock of broker-b/n0 to %s minutes
                stop broker-b and restore it
                wait 8 s
                """;
        assertFlows(TWO, ORDERS + "back up broker-b\n" + restore.formatted(first) + restore.formatted(second));
    }

    @Test
    void deletedUser_isRefusedByAMemberThatReturnsWithoutANameServer() {
        assertFlows(TWO + ", authentication", ORDERS + """
                triad user create alice --type super
                stop broker-b
                triad user delete alice
                crash the process of NameServer 1
                start broker-b
                wait 8 s
                """);
    }

    @Test
    void rehearsalUnderTheSameName_leavesTheOriginalServing() {
        assertFlows(TWO, ORDERS + """
                back up broker-a
                stop broker-a
                lab: restore broker-a
                start broker-a
                wait 4 s
                lab: give broker-a production's NameServers by a reload
                wait 8 s
                """);
    }

    @Test
    void consumerGroupThatStartsDuringAnOutage_skipsNothing_whateverTheClocksSay() {
        assertFlows(TWO, ORDERS + """
                set the clock of broker-a/n0 to +5 minutes
                stop broker-b
                start consumer group concurrent-Orders-from-last
                wait 8 s
                start broker-b
                wait 8 s
                """);
    }

    @Test
    void testBroker_getsNoKey() {
        assertFlows(TWO, ORDERS + """
                back up broker-a
                lab: start an empty broker-x
                lab: triad topic create Orders --queues 2
                lab: give broker-x production's NameServers by a restart
                wait 8 s
                lab: stop broker-x for good
                """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker-a", "broker-c"})
    void forgetting_keepsOrderOnTheSurvivors_alsoForTheOwner(String group) {
        assertFlows(THREE, ORDERS + "crash " + group + "\nwait 8 s\ntriad broker forget " + group + "\nwait 8 s\n");
    }

    @Test
    void forgottenBrokerGroup_refusesThePasswordsThatItHasCopied() {
        play(TWO + ", authentication", ORDERS + """
                crash broker-b
                wait 8 s
                triad broker forget broker-b
                triad user create alice --type super
                start broker-b
                wait 4 s
                triad user delete alice
                wait 4 s
                triad broker add broker-b
                """);
    }

    @Test
    void restoreToBeforeTheOwnerWasForgotten_letsTheOwnerRegisterAgain() {
        assertFlows(TWO, ORDERS + """
                back up broker-b
                crash broker-a
                wait 8 s
                triad broker forget broker-a
                stop broker-b and restore it --replace
                start broker-a
                wait 8 s
                """);
    }

    @Test
    void restoreOfAMemberThatTheNameServerNeverSaw_letsTheOwnerRegisterAgain() {
        assertFlows(THREE, ORDERS + """
                back up broker-b
                back up broker-c
                crash broker-a
                wait 8 s
                triad broker forget broker-a
                crash broker-c
                crash the process of NameServer 1
                start the process of NameServer 1
                wait 8 s
                crash broker-b
                stop broker-c and restore it --replace
                stop broker-b and restore it --replace
                start broker-a
                wait 8 s
                """);
    }

    @Test
    void emptyBrokerGroup_inheritsNoKeysFromAForgottenOneOfItsName() {
        assertFlows(THREE, """
                triad catalog own broker-a
                triad topic create Orders --queues 2 --ordered
                start a keyed producer of Orders
                crash broker-b
                wait 8 s
                crash broker-c
                triad broker forget broker-b
                wipe broker-b and start it empty
                wait 8 s
                """);
    }

    @Test
    void changeOfQueuesInADrainedBrokerGroup_keepsOrderAfterTheDrainIsUndone() {
        assertFlows(TWO, """
                triad catalog own broker-a
                triad topic create Orders --queues 2 -g broker-b
                start consumer group orderly-Orders-from-first
                start a keyed producer of Orders
                wait 4 s
                stop broker-a
                wait 8 s
                drain broker-b, and stop it if that succeeds
                start broker-a
                wait 20 s
                triad topic expand Orders -q 5
                """);
    }

    @Test
    void orderEntryWithQueuesThatDoNotExist_failsTheStatus() {
        assertStatusSays(
                "names queues that broker-b does not have",
                ORDERS + "triad kv put ORDER_TOPIC_CONFIG Orders broker-a:2;broker-b:9\nwait 2 s\n");
    }

    @Test
    void memberThatMissedACreationAndItsDeletion_relaysTheDeletion() {
        assertFlows(THREE, """
                triad catalog own broker-a
                triad topic create Events --queues 2 -g broker-a
                stop broker-c
                triad topic create Orders --queues 2
                start a keyed producer of Orders
                wait 4 s
                stop broker-b
                triad topic delete Orders
                start broker-c
                wait 4 s
                stop broker-a, and start broker-b
                wait 4 s
                """);
    }

    @Test
    void drainedOwnerThatIsSwitchedOff_failsTheStatusOfAMemberThatNeedsIt() {
        assertStatusSays("cannot reach broker-a, which owns the catalog", """
                triad catalog own broker-a
                triad topic create Orders --queues 2 -g broker-b
                triad broker drain broker-b --grace 1 --wait 15
                drain broker-a, and stop it if that succeeds
                wait 20 s
                """);
    }

    @Test
    void drainedBrokerGroup_thatStartsAgainAlone_refusesADeletedUser() {
        play(TWO + ", authentication", ORDERS + """
                triad user create alice --type super
                drain broker-a, and stop it if that succeeds
                triad user delete alice
                stop broker-b, and start broker-a
                wait 4 s
                """);
    }

    @Test
    void restoredBrokerGroup_thatIsWiped_getsItsNameWithoutARestart() {
        assertFlows(TWO, ORDERS + """
                back up broker-b
                stop broker-b and restore it
                wait 4 s
                wipe broker-b and start it empty
                """);
    }

    @Test
    void undoneDrain_takesTheKeysBack_fromAnotherDrainedBrokerGroup() {
        assertFlows(THREE, """
                triad catalog own broker-b
                triad topic create Orders --queues 2 -g broker-a
                start consumer group orderly-Orders-from-first
                start a keyed producer of Orders
                triad topic expand Orders -q 3 -g broker-c
                drain broker-c, and stop it if that succeeds
                drain broker-a, and stop it if that succeeds
                start broker-c
                wait 4 s
                """);
    }

    @Test
    void lateDeletionOfAConsumerGroup_makesItsNewMembersSkipNothing() {
        assertFlows(TWO, """
                triad catalog own broker-a
                triad topic create Orders --queues 2 -g broker-b
                start consumer group orderly-Orders-from-last
                start a keyed producer of Orders
                stop broker-b
                close the members of orderly-Orders-from-last, and delete it
                stop broker-a, and start broker-b
                wait 4 s
                """);
    }

    @Test
    void broadcastingConsumer_readsTheQueuesThatWereAddedWhileItWasDown() {
        assertFlows(TWO, ORDERS + """
                start consumer group broadcasting-Orders-from-last
                wait 8 s
                crash a member of broadcasting-Orders-from-last
                triad topic expand Orders -q 5
                wait 8 s
                """);
    }

    @Test
    void writeBan_keepsOrder() {
        assertFlows(TWO, ORDERS + "triad broker writes broker-b off\nwait 4 s\ntriad broker writes broker-b on\n");
    }

    @Test
    void retryThatARestoreTakes_isRepeated_alsoIfTheConsumerGroupHadNoOffset() {
        assertFlows(TWO, ORDERS + """
                wait 8 s
                wait 8 s
                back up broker-a
                back up broker-b
                start consumer group concurrent-Orders-from-first
                stop broker-a and restore it
                stop broker-b and restore it
                wait 8 s
                """);
    }

    @Test
    void restoredQueuesOfADeletedTopic_stayOutOfTheNewOne() {
        play(TWO, ORDERS + """
                back up broker-b
                triad topic delete Orders
                triad topic create Orders --queues 2 -g broker-a
                stop broker-b and restore it
                wait 8 s
                """);
    }

    @Test
    void abandonedHalfMessage_holdsOnlyItsKey() {
        assertFlows(TWO, ORDERS + """
                start a transactional producer of Orders
                wait 4 s
                crash the transactional producer of Orders
                triad topic expand Orders -q 3
                wait 4 s
                check what flows in Orders
                """);
    }

    @Test
    void newOrderlyConsumerGroup_readsTheHealthyBrokerGroup_afterAChangeOfQueues() {
        assertFlows(
                TWO, ORDERS + "triad topic expand Orders -q 3\nwait 4 s\nstop broker-b\ncheck what flows in Orders\n");
    }

    @Test
    void member_servesWhileTheOwnerIsDownForFiveMinutes_andAfterItsOwnRestart() {
        String minutes = "wait 20 s\n".repeat(7);
        assertFlows(
                TWO + ", authentication",
                ORDERS + "crash broker-a\n" + minutes + "crash broker-b\nstart broker-b\n" + minutes
                        + "check what flows in Orders\n");
    }

    @Test
    void ownerThatIsRestoredFromAnOldBackup_keepsTheNewerCatalog() {
        assertFlows(TWO, ORDERS + """
                back up broker-a
                triad topic expand Orders -q 3
                triad topic create Events --queues 2 -g broker-b
                start a keyed producer of Events
                stop broker-a and restore it
                wait 8 s
                triad topic expand Events -q 5
                """);
    }
}
