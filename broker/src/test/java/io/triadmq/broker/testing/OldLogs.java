package io.triadmq.broker.testing;

import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.EntryAnswer;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.replica.LogOpener;
import io.triadmq.raftlog.CommitLog;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;

/** Lets a replica write the log of an old feature level, for tests of the code that reads old data. */
public final class OldLogs {
    private static final byte[] RAISE_TO_FLOOR = raiseTo(FeatureLevel.FLOOR);

    private OldLogs() {}

    /** A log in which a leader raises the level to {@code level}, and not to the floor. */
    @SuppressWarnings("unchecked") // the proxy has the type of the log
    public static LogOpener at(int level, LogOpener real) {
        return (config, machine) -> {
            CommitLog<EntryAnswer> log = real.open(config, machine);
            return (CommitLog<EntryAnswer>) Proxy.newProxyInstance(
                    CommitLog.class.getClassLoader(), new Class<?>[] {CommitLog.class}, (_, method, arguments) -> {
                        if (method.getName().equals("append")) {
                            lower((byte[]) arguments[0], level);
                        }
                        try {
                            return method.invoke(log, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getTargetException();
                        }
                    });
        };
    }

    /** The raise is the last command of a term's first entry. */
    private static void lower(byte[] payload, int level) {
        int length = RAISE_TO_FLOOR.length;
        int at = payload.length - length;
        if (at >= 0 && Arrays.equals(payload, at, payload.length, RAISE_TO_FLOOR, 0, length)) {
            System.arraycopy(raiseTo(level), 0, payload, at, length);
        }
    }

    private static byte[] raiseTo(int level) {
        return new CommandCodec().encode(new GroupCommand.RaiseFeatureLevel(level));
    }
}
