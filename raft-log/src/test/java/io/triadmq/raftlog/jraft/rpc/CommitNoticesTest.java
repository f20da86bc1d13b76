package io.triadmq.raftlog.jraft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import io.triadmq.raftlog.jraft.transport.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CommitNoticesTest {
    private static final long TERM = 3;

    private final List<AppendEntriesRequest> sent = new ArrayList<>();
    private final List<Closure> unanswered = new ArrayList<>();
    private final CommitNotices notices = new CommitNotices(
            (follower, request, timeout, done) -> {
                sent.add(request);
                unanswered.add(done);
                return new CompletableFuture<>();
            },
            Runnable::run);

    @Test
    void commit_isToldOnce_behindTheEntries() {
        sendEntry(10, 9);
        sendEntry(11, 9);

        notices.committed(10, TERM);
        notices.committed(10, TERM);

        assertEquals(List.of(10L), told());
        assertEquals(11, sent.getFirst().getPrevLogIndex());
        assertEquals(Lane.DATA, Lane.of(sent.getFirst()));
    }

    @Test
    void commitOfAnEntryThatIsNotSentYet_followsThatEntry_unlessItsRequestTellsIt() {
        sendEntry(10, 10);
        notices.committed(12, TERM);

        sendEntry(11, 10);
        sendEntry(12, 12);

        assertEquals(List.of(11L), told());
    }

    @Test
    void commitOfALaterTerm_isNotTold() {
        sendEntry(10, 9);

        notices.committed(10, TERM + 1);

        assertEquals(List.of(), told());
    }

    @Test
    void silentFollower_getsFewNotices_andTheLastCommitOnceItAnswers() {
        for (int index = 1; index <= 1_000; index++) {
            sendEntry(index, index - 1);
            notices.committed(index, TERM);
        }
        assertEquals(CommitNotices.MAX_IN_FLIGHT, sent.size());

        unanswered.getFirst().run(Status.OK());

        assertEquals(1_000, told().getLast());
    }

    private List<Long> told() {
        return sent.stream().map(AppendEntriesRequest::getCommittedIndex).toList();
    }

    private void sendEntry(long index, long committed) {
        notices.sent(
                new Endpoint("b", 1),
                AppendEntriesRequest.newBuilder()
                        .setGroupId("g")
                        .setServerId("a:1")
                        .setPeerId("b:1")
                        .setTerm(TERM)
                        .setPrevLogTerm(TERM)
                        .setPrevLogIndex(index - 1)
                        .setCommittedIndex(committed)
                        .addEntries(EntryMeta.newBuilder().setTerm(TERM).setType(EntryType.ENTRY_TYPE_DATA))
                        .build());
    }
}
