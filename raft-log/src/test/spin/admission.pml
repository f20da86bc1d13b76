/*
 * One broker group under elections, power cuts, wipes, a change of the voters and a site takeover.
 * .ci/model checks it. The model restates the rules and runs no Java, so change both together.
 *
 * Each step is one request between two nodes, or one local event. No step has to happen, which stands for lost requests,
 * partitions and frozen nodes. WEAK(rule) marks the places where a case can weaken a rule to get a counterexample.
 *
 * In a counterexample, an entry is a power of 2, and a log or a floor is the sum of its entries. Entry 1 founds the broker group. Term
 * 1 has a message (2), the joint configuration (4), the final one (8) and a later message (16). Term 2 begins at 32.
 *
 * Parameters, with their defaults:
 *
 *   VOTERS (3): the voters at the start; the model has at most 6 nodes.
 *   ELECTIONS (1): how often nodes may run for election after term 1; at most 2.
 *   WIPES, CUTS (0): the most wipes, and power cuts of one node under ASYNC_FLUSH.
 *   LEAVING (0): with 1, the change removes a voter.
 *   JOINING (0): the learners that the change promotes, at most 3. With LEAVING, 1 is a replacement. triad site return promotes a whole
 *       site.
 *   ZONE (0): the number of nodes in the zone that takes over. They are the last nodes, so they include the joining ones.
 *   OLD_ZONE (0): with 1, the zone has the first nodes instead: the returning site is lost again.
 *   RUNS (1): with 2, a second run of the takeover proves again or cancels, while the first run's force may be in flight.
 *   WEAKENED (none): one of the weakened rules below.
 *
 * Properties:
 *
 *   oneLeaderPerTerm: no term has two leaders.
 *   leaderHasAcknowledged: a leader has every acknowledged entry of earlier terms.
 *   baseHasAcknowledged: the forced log has every entry that the old generation acknowledges, before or after the force.
 *   forcedTermIsUnused: the old generation never has a leader in the forced entry's term, or in a later one.
 *   oneNewGeneration: at most one force takes effect.
 *
 * If a majority has lost data at once, a message that no voter holds any more is an accepted loss. A change of the voters never is.
 *
 * Weakened rules, each of which must give a counterexample:
 *
 *   silent_voter: a wiped voter joins while one voter is silent. That is safe with 3 voters. It fails with 5, and with 4 after two
 *       wipes.
 *   new_half_answers: during a change, only the new voters must answer.
 *   term_not_adopted: a wiped node does not take the highest term of the answers.
 *   second_vote: a wiped node may vote in the term that it adopts.
 *   floor_ignored: a node votes for a log below its floor.
 *   member_below_floor: a node becomes a full member with the committed entries alone.
 *   power_cut_ignored: a node stays a full member after a power cut.
 *   change_not_fsynced: a power cut can take a configuration entry.
 *   no_joint_majority: during a change, a majority of the new voters decides. That is safe when 1 voter joins 3. It fails in a
 *       replacement, and when 3 join 3.
 *   no_seal: the takeover reads the logs without stopping Raft.
 *   one_witness: one sealed node is a proof.
 *   unadmitted_witness: the proof counts a node that may have lost entries.
 *   newer_witness: the proof counts a node whose log is newer than the base's.
 *   new_half_proves: during a change, the proof covers only the new voters.
 *   term_of_base: the forced term follows the base's term, not the highest sealed one.
 *   silent_base: a later run proves or cancels without a node that the earlier run may force.
 *   stale_force: a new seal does not void the force of an earlier run.
 *
 * Assumptions about the operator: No other takeover runs, or has run unknown to the command. The model has one zone that takes over. A
 * second run knows of the first, and of the nodes that the first may force. A real run learns that only from a node that the first has
 * sealed. Two runs with --single-voter that reach different nodes of one zone do not meet this assumption, and can both prove. The
 * operator adds or removes no other member while a change is in flight. A case has one change, and the joining nodes are learners at
 * its start.
 *
 * Assumptions about time: The nodes keep these assumptions only by timeouts, so a frozen process or a very late message can break them.
 * A voter that is leaving or joining does not stay a candidate or leader while another voter loses its data and passes admission.
 * WEAKENED=frozen_non_voter drops this assumption, and loses an acknowledged entry with the real rules. A round of probes is one step.
 * A real round takes up to 1 s, and no other node may lose its data and restart within it. A learner without a floor gets every entry
 * that it had acknowledged, within the election timeout between its two Raft reads.
 *
 * The model leaves these out:
 *
 *   Sizes: more than 3 terms or one change. No case combines all kinds of events, because each multiplies the states.
 *   A site's return: the steps before the change of the voters, in which the old nodes enter the new generation. When 3 voters join 3,
 *       no case has two elections, or one together with a wipe, a power cut or a takeover: those searches take too long.
 *   Progress: the model checks only safety. AdmissionSimTest checks that the nodes elect a leader again.
 *   Raft: pre-votes, transfers, snapshots, several uncommitted entries of one leader, entries that a leader sends before it writes
 *       them, and requests that outlive their sender's role.
 *   Admission: the founding, discarded and corrupt logs, rollbacks, a lost vote file, a floor from a former leader, a lost majority of
 *       the stores, join-without-majority and term gaps.
 *   Takeover: everything that the new generation does after the force; --accept-loss; two zones that both take over; several broker
 *       groups; the archive; the loss of a forced store.
 *   Disks: each change of a node's state is atomic, and a seal is durable. DurabilityIT tests the real writes.
 */

#define NODES (VOTERS + JOINING)
#define WEAK(rule) (WEAKENED == rule)

#if NODES > 6 || ELECTIONS > 2 || RUNS > 2 || LEAVING > 1 || JOINING > 3
#error "the limits are 6 nodes, 2 elections, 2 runs, 1 leaving voter and 3 joining voters"
#endif

mtype = {
    none, frozen_non_voter,
    silent_voter, new_half_answers, term_not_adopted, second_vote, floor_ignored, member_below_floor,
    power_cut_ignored, change_not_fsynced, no_joint_majority,
    no_seal, one_witness, unadmitted_witness, newer_witness, new_half_proves, term_of_base, silent_base, stale_force
};

/*
 * A log is a set of entries, with one bit for each. Bit 0 is the founding entry, and each term has the next 4 bits. So the newer
 * of two logs, by term and index, is the greater number. A leader's first entry also stands for its messages.
 */
#define FOUNDING 1
#define FIRST(t) (1 << (4 * (t) - 3))
#define JOINT(t) (FIRST(t) << 1)
#define FINAL(t) (FIRST(t) << 2)
#define AFTER_CHANGE(t) (FIRST(t) << 3)
#define JOINTS (JOINT(1) | JOINT(2) | JOINT(3))
#define FINALS (JOINTS << 1)
#define ROSTERS (FOUNDING | JOINTS | FINALS)
#define FSYNCED (WEAK(change_not_fsynced) -> FOUNDING : ROSTERS)
#define CONTAINS(set, part) (((part) & ~(set)) == 0)

/* AdmissionState */
#define MEMBER 0
#define LEARNER 1
#define OUTSIDER 2

#define FOLLOWER 0
#define CANDIDATE 1
#define LEADER 2

#define NO_FLOOR 0

/* The seal of a node that has entered the new generation. No run has this id. */
#define FORCED 3

typedef Node {
    short entries;
    short voteFloor;
    byte term;
    bit voted;
    byte standing;
    bit lostStore;
    byte role;
    byte election;  /* of a candidate or leader: the number of its election */
    byte supports;  /* the elections whose candidate or leader counts this node's vote or acknowledgement; no fault undoes that */
    byte seal;      /* the id of the run that has sealed this node, or 0 */
    byte baseOf;    /* the runs whose force is in flight to this node */
    bit isOld;      /* votes before the change */
    bit isNew;      /* votes after the change */
    bit inZone
};

Node node[NODES];
byte elections, wipes, cuts;
byte runId = 1;
bit cancelled;
byte provedTerm[RUNS + 2];  /* by run: the term of its forced entry, or 0 before its proof */

/* Only the properties and the limits on faults read these, apart from a leader that looks up its own commits. */
short acknowledged = FOUNDING;
byte ledTerms = 1 << 1;
short forcedLog;
byte forcedTerm;

/* Sets of nodes, with one bit for each. They follow from `node`. */
byte oldVoters, newVoters, zone, members, lostStores, sealed;

/* The other node of the current step. */
byte peer;

/* These hold nothing between steps. */
hidden int i, j, swapped, chosen, newest, highest, entry, base;

/* Only a printed counterexample uses the names. */
hidden byte name[NODES];

#define me node[_pid]
#define other node[peer]
#define BIT(n) (1 << (n))
#define EACH(n) for (n : 0 .. NODES - 1)
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define SIZE(s) (((s) & 1) + ((s) >> 1 & 1) + ((s) >> 2 & 1) + ((s) >> 3 & 1) + ((s) >> 4 & 1) + ((s) >> 5 & 1))
#define IS_MAJORITY(set, half) (2 * SIZE((set) & (half)) > SIZE(half))
#define MEETS_EVERY_MAJORITY(set, half) (2 * SIZE((set) & (half)) >= SIZE(half))
#define IS_ANY_MAJORITY(set) (IS_MAJORITY(set, oldVoters) || IS_MAJORITY(set, newVoters))
#define RUNS_RAFT(n) (n.seal == 0 || (WEAK(no_seal) && n.seal != FORCED))

/* The voters by a log's last configuration. The halves differ only while that is joint. */
#define OLD_HALF(log) ((log) & FINALS -> newVoters : oldVoters)
#define NEW_HALF(log) ((log) & JOINTS -> newVoters : oldVoters)
#define IS_VOTER(n, log) (BIT(n) & (OLD_HALF(log) | NEW_HALF(log)))
#define IS_QUORUM(set, log) \
    (IS_MAJORITY(set, NEW_HALF(log)) && (IS_MAJORITY(set, OLD_HALF(log)) || WEAK(no_joint_majority)))

#define WHEN(condition) if :: else :: (condition) ->
#define END fi

/* Sets `chosen` to the nodes i that meet the condition. */
#define CHOOSE(condition) chosen = 0; EACH(i) { chosen = chosen | ((condition) -> BIT(i) : 0) }

/* Sets `newest` and `highest` to the newest log and the highest term in a set of nodes. */
inline survey(set) {
    newest = 0;
    highest = 0;
    EACH(i) {
        WHEN(set & BIT(i))
            newest = MAX(newest, node[i].entries);
            highest = MAX(highest, node[i].term)
        END
    }
}

/* Sets `entry`. */
inline findLastEntry(log) {
    entry = log;
    do
    :: entry & (entry - 1) -> entry = entry & (entry - 1)
    :: else -> break
    od
}

inline pickPeer() {
    if
    :: peer = 0
    :: peer = 1
    :: NODES > 2 -> peer = 2
    :: NODES > 3 -> peer = 3
    :: NODES > 4 -> peer = 4
    :: NODES > 5 -> peer = 5
    fi
}

/* ---- Raft ---- */

/* The first leader has served before the model begins. */
#define HAS_SERVED(n) (n.role == LEADER && (n.term == 1 || acknowledged & FIRST(n.term)))

inline forgetSupport(n) {
    EACH(i) { node[i].supports = node[i].supports & ~BIT(node[n].election) }
}

inline stepDown(n) {
    WHEN(node[n].role != FOLLOWER)
        forgetSupport(n);
        node[n].role = FOLLOWER;
        node[n].election = 0
    END
}

inline enterTerm(n, newTerm) {
    WHEN(newTerm > node[n].term)
        stepDown(n);
        node[n].term = newTerm;
        node[n].voted = false
    END
}

inline stand() {
    enterTerm(_pid, me.term + 1);
    elections++;
    me.role = CANDIDATE;
    me.election = elections;
    me.voted = true;
    me.supports = me.supports | BIT(me.election);
    printf("n%d stands in term %d\n", name[_pid], me.term)
}

/* AdmissionRules.mayVote */
#define MAY_VOTE(n, log) (n.standing == MEMBER || (n.voteFloor != NO_FLOOR && (log >= n.voteFloor || WEAK(floor_ignored))))

inline requestVote() {
    enterTerm(peer, me.term);
    /* RemovedVoterRule: a removed voter compares only the entries before its removal. */
    newest = (!other.isNew && other.entries & FINALS -> other.entries & ((other.entries & FINALS) - 1) : other.entries);
    WHEN(!other.voted && me.entries >= newest)
        other.voted = true;
        other.supports = other.supports | BIT(me.election);
        printf("n%d votes for n%d in term %d\n", name[peer], name[_pid], me.term)
    END
}

inline append(newEntry) {
    forgetSupport(_pid);
    me.entries = me.entries | newEntry;
    me.supports = me.supports | BIT(me.election);
    printf("n%d appends entry %d\n", name[_pid], newEntry)
}

/* Counting is a step of its own, so any fault can come between a response and its effect. */
inline countSupport() {
    CHOOSE(node[i].supports & BIT(me.election));
    WHEN(IS_QUORUM(chosen, me.entries))
        if
        :: me.role == CANDIDATE ->
            printf("n%d leads term %d\n", name[_pid], me.term);
            oneLeaderPerTerm = !(ledTerms & BIT(me.term));
            assert(oneLeaderPerTerm);
            ledTerms = ledTerms | BIT(me.term);
            me.role = LEADER;
            append(FIRST(me.term))
        :: else ->
            findLastEntry(me.entries);
            acknowledged = acknowledged | entry;
            forgetSupport(_pid);
            printf("n%d acknowledges entry %d\n", name[_pid], entry)
        fi
    END
}

/* Whether this node's last entry is not acknowledged yet. That entry is greater than all earlier ones together. */
#define IS_PENDING ((me.entries & ~acknowledged) > (me.entries & acknowledged))

/* Sends the first entry that the peer lacks. The peer cuts a conflicting tail. */
inline replicate() {
    enterTerm(peer, me.term);
    stepDown(peer);
    entry = me.entries & ~other.entries;
    WHEN(entry != 0)
        entry = entry & -entry;
        other.entries = (other.entries & me.entries) | entry;
        printf("n%d takes entry %d from n%d\n", name[peer], entry, name[_pid])
    END;
    WHEN(other.entries == me.entries && IS_PENDING)
        other.supports = other.supports | BIT(me.election)
    END
}

inline continueChange() {
    entry = (me.entries & FINALS -> AFTER_CHANGE(me.term) : (me.entries & JOINTS -> FINAL(me.term) : JOINT(me.term)));
    append(entry)
}

/* ---- Faults ---- */

/* If a majority has lost data at once, a message that no voter holds is an accepted loss. A change of the voters never is. */
inline acceptLoss() {
    WHEN(IS_ANY_MAJORITY(~members | BIT(_pid)))
        entry = ROSTERS;
        EACH(i) { entry = entry | (IS_VOTER(i, acknowledged) -> node[i].entries : 0) };
        acknowledged = acknowledged & entry
    END
}

inline wipe() {
    wipes++;
    stepDown(_pid);
    me.entries = 0;
    me.term = 0;
    me.voted = false;
    me.seal = 0;
    me.standing = OUTSIDER;
    me.lostStore = true;
    me.voteFloor = NO_FLOOR;
    printf("n%d is wiped\n", name[_pid]);
    acceptLoss()
}

/* AdmissionRules.afterPowerCut */
inline cutPower(lostEntries) {
    cuts++;
    stepDown(_pid);
    for (j : 1 .. lostEntries) {
        findLastEntry(me.entries);
        me.entries = me.entries & ~(entry & ~FSYNCED)
    };
    me.standing = (WEAK(power_cut_ignored) -> me.standing : LEARNER);
    me.voteFloor = NO_FLOOR;
    printf("n%d loses power, and keeps log %d\n", name[_pid], me.entries);
    acceptLoss()
}

/* ---- Admission ---- */

inline becomeMember() {
    me.standing = MEMBER;
    me.lostStore = false;
    me.voteFloor = NO_FLOOR;
    printf("n%d is a full member\n", name[_pid])
}

/*
 * An assumption, which the nodes keep only by their timeouts. A leaving or joining voter can stand and lead by its own log.
 * If the roster does not name it as a voter, admission does not wait for it, so it must have stepped down by now.
 */
inline timeOutNonVoters() {
    EACH(j) {
        WHEN(node[j].entries & JOINTS && !IS_VOTER(j, newest) && !WEAK(frozen_non_voter))
            stepDown(j)
        END
    }
}

inline becomeLearner() {
    timeOutNonVoters();
    WHEN(me.standing == OUTSIDER)
        me.standing = LEARNER;
        me.term = (WEAK(term_not_adopted) -> 0 : highest);
        me.voted = !WEAK(second_vote);
        printf("n%d takes entries again, in term %d\n", name[_pid], me.term)
    END
}

/* AdmissionRules.next, for a round of probes in which the peer is silent. No node is silent if the peer is this node. */
inline probe() {
    CHOOSE(i == _pid || (i != peer && RUNS_RAFT(node[i])));
    survey(chosen);
    chosen = (newest & FINALS -> chosen & (newVoters | BIT(_pid)) : chosen);
    base = newest;
    survey(chosen);
    newest = base; /* A removed node can tell the roster, but its term does not count. */
    if
    :: !me.isNew && newest & FINALS /* removed */
    :: else ->
        if
        :: CONTAINS(chosen, NEW_HALF(newest)) && (CONTAINS(chosen, OLD_HALF(newest)) || WEAK(new_half_answers)) ->
            becomeLearner();
            chosen = chosen & (OLD_HALF(newest) | NEW_HALF(newest) | BIT(_pid));
            survey(chosen);
            me.voteFloor = (me.voteFloor == NO_FLOOR || newest < me.voteFloor -> newest : me.voteFloor);
            printf("n%d hears all voters, and has the floor %d\n", name[_pid], me.voteFloor);
            WHEN(me.entries == newest) becomeMember() END
        :: else ->
            WHEN((!IS_VOTER(_pid, newest) || WEAK(silent_voter))
                    && MEETS_EVERY_MAJORITY(chosen & members, OLD_HALF(newest))
                    && MEETS_EVERY_MAJORITY(chosen & members, NEW_HALF(newest)))
                becomeLearner()
            END
        fi
    fi
}

/* AdmissionRules.followMembers */
inline takeFloorFromLeader() {
    me.voteFloor = other.entries;
    printf("n%d takes the floor %d from n%d\n", name[_pid], me.voteFloor, name[peer])
}

/* Admission.hasCaughtUp. A node without a floor waits for an election timeout; the model assumes that it gets the whole log. */
inline catchUp() {
    CHOOSE(RUNS_RAFT(node[i]) && node[i].standing != OUTSIDER && node[i].term == other.term);
    WHEN(IS_QUORUM(chosen, other.entries)
            && CONTAINS(me.entries, other.entries & acknowledged)
            && (me.entries >= (me.voteFloor == NO_FLOOR -> other.entries : me.voteFloor) || WEAK(member_below_floor)))
        becomeMember()
    END
}

/* ---- Takeover ---- */

/* A later run proves or cancels only after it has sealed every node that the earlier run may force. */
#define EARLIER_RUN_IS_VOID (runId == 1 || CONTAINS(sealed, zone) || WEAK(silent_base))

inline sealNode() {
    WHEN(!WEAK(no_seal)) stepDown(_pid) END;
    me.seal = runId;
    printf("run %d seals n%d with log %d\n", runId, name[_pid], me.entries)
}

/* Proof.gap: proves a takeover with this node as its base, and sends the force. */
inline prove() {
    survey(sealed & zone);
    base = newest;
    survey(sealed);
    CHOOSE(sealed & BIT(i)
            && (node[i].standing == MEMBER || WEAK(unadmitted_witness))
            && (node[i].entries <= base || WEAK(newer_witness)));
    WHEN(me.entries == base && base != 0
            && ((WEAK(one_witness) && chosen != 0)
                || (MEETS_EVERY_MAJORITY(chosen, NEW_HALF(base))
                    && (MEETS_EVERY_MAJORITY(chosen, OLD_HALF(base)) || WEAK(new_half_proves)))))
        provedTerm[runId] = (WEAK(term_of_base) -> me.term : highest) + 1;
        me.baseOf = me.baseOf | BIT(runId);
        printf("run %d has a proof for the base n%d\n", runId, name[_pid])
    END
}

#define MAY_FORCE(id) (me.baseOf & BIT(id) && (me.seal == id || WEAK(stale_force)))

inline force(id) {
    printf("run %d forces n%d with log %d, in term %d\n", id, name[_pid], me.entries, provedTerm[id]);
    oneNewGeneration = forcedLog == 0;
    assert(oneNewGeneration);
    stepDown(_pid);
    me.seal = FORCED;
    me.baseOf = 0;
    forcedLog = me.entries;
    forcedTerm = provedTerm[id]
}

/* ---- After each step ---- */

/* Spin names the variable of the assertion that fails. */
hidden byte oneLeaderPerTerm, leaderHasAcknowledged, baseHasAcknowledged, forcedTermIsUnused, oneNewGeneration;

inline checkProperties() {
    EACH(i) {
        leaderHasAcknowledged = node[i].role != LEADER || CONTAINS(node[i].entries, acknowledged & (FIRST(node[i].term) - 1));
        assert(leaderHasAcknowledged)
    };
    WHEN(forcedLog != 0)
        baseHasAcknowledged = CONTAINS(forcedLog, acknowledged);
        assert(baseHasAcknowledged);
        forcedTermIsUnused = ledTerms < BIT(forcedTerm);
        assert(forcedTermIsUnused)
    END
}

#define LOG_KEY(n) (n.entries << 13 | n.voteFloor)
#define STATE_KEY(n) (n.inZone << 20 | n.isOld << 19 | n.isNew << 18 | n.role << 16 | n.election << 14 | n.term << 12 \
    | n.voted << 11 | n.standing << 9 | n.lostStore << 8 | n.supports << 5 | n.seal << 3 | n.baseOf)
#define PRECEDES(a, b) (STATE_KEY(a) < STATE_KEY(b) || (STATE_KEY(a) == STATE_KEY(b) && LOG_KEY(a) < LOG_KEY(b)))
#define SWAP(a, b) swapped = a; a = b; b = swapped
#define MOVE(field) SWAP(node[j].field, node[j - 1].field)

/* No field names another node, so states that differ only in the order of the nodes are equivalent. Sorting makes them equal. */
inline sortNodes() {
    EACH(i) {
        j = i;
        do
        :: j > 0 && PRECEDES(node[j], node[j - 1]) ->
            MOVE(entries); MOVE(voteFloor); MOVE(term); MOVE(voted); MOVE(standing); MOVE(lostStore); MOVE(role);
            MOVE(election); MOVE(supports); MOVE(seal); MOVE(baseOf); MOVE(isOld); MOVE(isNew); MOVE(inZone);
            SWAP(name[j], name[j - 1]);
            j--
        :: else -> break
        od
    }
}

inline deriveSets() {
    CHOOSE(node[i].isOld); oldVoters = chosen;
    CHOOSE(node[i].isNew); newVoters = chosen;
    CHOOSE(node[i].inZone); zone = chosen;
    CHOOSE(node[i].standing == MEMBER); members = chosen;
    CHOOSE(node[i].lostStore); lostStores = chosen;
    CHOOSE(node[i].seal == runId); sealed = chosen
}

/* This node leads term 1, and the peer is the voter that may leave. The zone has the last nodes, which may join, or the first. */
inline found() {
    EACH(i) {
        name[i] = i;
        node[i].entries = FOUNDING;
        node[i].term = 1;
        node[i].voted = true;
        node[i].isOld = i < VOTERS;
        node[i].isNew = !(LEAVING && i == peer % VOTERS);
        node[i].inZone = (OLD_ZONE -> i < ZONE : i >= NODES - ZONE)
    };
    me.role = LEADER;
    WHEN(LEAVING) printf("n%d is the voter to remove\n", peer % VOTERS) END;
    append(FIRST(1))
}

#define IS_FOUNDED (oldVoters != 0)
#define REACHES_PEER (peer != _pid && RUNS_RAFT(other))

active [NODES] proctype Step() {
end:
    do
    :: atomic {
        if
        :: !IS_FOUNDED && _pid < VOTERS -> pickPeer(); d_step { found() }

        :: d_step { elections < ELECTIONS && RUNS_RAFT(me) && me.standing == MEMBER && IS_VOTER(_pid, me.entries) -> stand() }
        :: d_step { me.role == CANDIDATE || (me.role == LEADER && IS_PENDING) -> countSupport() }
        :: d_step {
            LEAVING + JOINING > 0 && me.role == LEADER && !IS_PENDING && me.entries < AFTER_CHANGE(me.term) &&
                IS_VOTER(_pid, me.entries) -> continueChange()
        }
        :: me.role != FOLLOWER -> pickPeer(); d_step {
            WHEN(REACHES_PEER)
                if
                :: other.term > me.term -> enterTerm(_pid, other.term)
                :: other.term <= me.term && me.role == LEADER && other.standing != OUTSIDER -> replicate()
                :: other.term <= me.term && me.role == CANDIDATE && IS_VOTER(peer, me.entries) && MAY_VOTE(other, me.entries) ->
                    requestVote()
                :: else
                fi
            END
        }

        :: d_step { wipes < WIPES && IS_FOUNDED && me.seal != FORCED && !IS_ANY_MAJORITY(lostStores | BIT(_pid)) -> wipe() }
        /* A seal fsyncs the log and itself. The peer's number serves as the number of lost entries. */
        :: cuts < CUTS && me.entries != 0 && me.seal == 0 -> pickPeer(); d_step { cutPower(peer) }

        :: me.standing != MEMBER && RUNS_RAFT(me) -> pickPeer();
            if
            :: d_step { probe() }
            :: d_step { me.standing == LEARNER && HAS_SERVED(other) && other.term == me.term -> catchUp() }
            :: d_step {
                !me.lostStore && me.voteFloor == NO_FLOOR && HAS_SERVED(other) && other.term >= me.term -> takeFloorFromLeader()
            }
            fi
        :: d_step { RUNS_RAFT(me) && !me.lostStore && me.voteFloor != NO_FLOOR && me.entries >= me.voteFloor -> becomeMember() }

#if ZONE > 0
        :: d_step { IS_FOUNDED && me.seal < runId && provedTerm[runId] == 0 && !cancelled -> sealNode() }
        :: d_step { sealed & zone & BIT(_pid) && provedTerm[runId] == 0 && !cancelled && EARLIER_RUN_IS_VOID -> prove() }
        :: d_step { MAY_FORCE(1) -> force(1) }
        :: d_step { MAY_FORCE(2) -> force(2) }
        :: d_step { runId < RUNS && me.seal != 0 -> runId++ }
        :: d_step {
            me.seal == runId && provedTerm[runId] == 0 && runId > 1 && (cancelled || EARLIER_RUN_IS_VOID) ->
            cancelled = true;
            me.seal = 0;
            printf("run %d cancels the seal of n%d\n", runId, name[_pid])
        }
#endif
        fi;
        d_step { checkProperties(); sortNodes(); deriveSets(); peer = 0 }
    }
    od
}
