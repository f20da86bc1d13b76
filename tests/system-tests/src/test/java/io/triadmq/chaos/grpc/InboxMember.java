package io.triadmq.chaos.grpc;

import io.triadmq.chaos.program.LineProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;

/**
 * A process that runs an inbox recipe. It asks the judge before each step, with a line on its standard output, and waits for the
 * answer. It exits when its standard input closes.
 *
 * <table>
 *   <caption>The lines</caption>
 *   <tr><th>question<th>asked by<th>answer
 *   <tr><td>{@code received BODY ID}<td>the function for the key<td>the key
 *   <tr><td>{@code effect BODY}, then {@code effect}<td>the effect, repeatedly<td>a {@link #statement}, or an empty line at the end. Before
 *       that answer, Java takes the line {@code unlock}, and gives up its queues while the call goes on. The other languages take the
 *       line {@code stop}, and stop the recipe as an application would.
 *   <tr><td>{@code ack BODY}<td>the acknowledgement, after the commit<td>{@code send} or {@code drop}
 * </table>
 *
 * <p>Owned by the judge's thread.
 */
final class InboxMember {
    record Question(InboxMember member, String line) {}

    enum State {
        ACTIVE,
        /** Waits for an answer inside its transaction, until another member has received the same message. */
        STALLED,
        /** Was told to stop, and must begin no further effect. */
        STOPPED,
        /** Gets no further message. */
        GONE
    }

    private final LineProcess process;

    State state = State.ACTIVE;

    /** The number of the message that the member has named last. */
    int number = -1;

    /** The message whose key the member has asked for last. A gRPC recipe asks for all keys of a transaction first. */
    int lastKey = -1;

    /** The messages whose effects have begun since the member has last asked for a key. */
    final BitSet effects = new BitSet();

    /** Whether the member's transaction has several messages. */
    boolean isInBatch;

    /** The messages that the member has received, and has not tried to acknowledge. */
    final BitSet held = new BitSet();

    /** The messages to which the judge has last given a key that the recipe must refuse. */
    final BitSet invalidKeys = new BitSet();

    /** The remaining answers to {@code effect}. */
    final Deque<String> statements = new ArrayDeque<>();

    InboxMember(List<String> command, Path errors, Queue<Question> questions) throws IOException {
        process = LineProcess.start(command, errors, line -> questions.add(new Question(this, line)));
    }

    static String statement(String sql) {
        return statement(sql, "none", new byte[0]);
    }

    /** @param type how the driver gets the parameter: {@code text}, {@code bytes} or {@code none} */
    static String statement(String sql, String type, byte[] parameter) {
        return sql + "\t" + type + "\t" + HexFormat.of().formatHex(parameter);
    }

    void answer(String line) {
        process.say(line);
    }

    void kill() throws InterruptedException {
        state = State.GONE;
        process.kill();
    }
}
