--------------------------- MODULE FollowerCommit ---------------------------
(***************************************************************************)
(* The rule by which a follower commits what it and its leader have        *)
(* synced, and the reads that must cover such commits. PreVote.tla has the *)
(* elections; here an election is one step. README.md maps the model to    *)
(* the code.                                                               *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
    Server, FirstVoters, First,
    MaxEpoch, MaxLength, MaxChanges, Reads,
    \* Each of the following is TRUE in the code.
    LeaderSync,      \* the leader announces only what it has synced
    FollowerSync,    \* the follower commits only what it has synced
    EntryEpoch,      \* the follower's entry is from the epoch of the announcement
    CurrentEpoch,    \* that is still the follower's epoch
    Majority,        \* the two are a majority of the leader's latest configuration
    Settled,         \* the leader has committed its first entry, and every change of members
    AnnouncedReads,  \* a read's index covers what was announced
    HeldAnswers      \* an answer without an announcement waits until its index is committed

VARIABLES
    epoch,
    log,        \* each entry has its epoch, and the voters that are in force from there on
    synced,     \* the length of the log that survives a crash
    leads,
    commit,     \* a leader's commit index, or 0 until it has committed in its epoch
    announced,  \* the highest index that a leader has announced
    sent,       \* at most one announcement, which may arrive late, repeatedly or never
    read,       \* one read
    changes,
    committed,  \* history: the index and epoch of each entry that anyone has committed
    early       \* history: whether a follower was the first to commit a change of members or of leader

vars == <<epoch, log, synced, leads, commit, announced, sent, read, changes, committed, early>>

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b
Last(entries) == entries[Len(entries)]
Voters(s) == Last(log[s]).voters
Disk(s) == SubSeq(log[s], 1, synced[s])
IsMajority(some, voters) == 2 * Cardinality(some \cap voters) > Cardinality(voters)
Positions(s, index) == {<<i, log[s][i].epoch>> : i \in 1..index}
Holds(s, l, index) == index <= Len(log[s]) /\ log[s][index] = log[l][index]
HighestCommitted == CHOOSE i \in 1..MaxLength : (\E p \in committed : p[1] = i) /\ (\A p \in committed : p[1] <= i)
NewestEpoch == CHOOSE e \in {epoch[s] : s \in Server} : \A s \in Server : epoch[s] <= e

UpToDate(mine, other) ==
    \/ Last(mine).epoch > Last(other).epoch
    \/ Last(mine).epoch = Last(other).epoch /\ Len(mine) >= Len(other)

Init ==
    /\ epoch = [s \in Server |-> 1]
    /\ log = [s \in Server |-> <<[epoch |-> 1, voters |-> FirstVoters]>>]
    /\ synced = [s \in Server |-> 1]
    /\ leads = [s \in Server |-> s = First]
    /\ commit = [s \in Server |-> IF s = First THEN 1 ELSE 0]
    /\ announced = [s \in Server |-> 0]
    /\ sent = {}
    /\ read = [stage |-> "none"]
    /\ changes = 0
    /\ committed = {<<1, 1>>}
    /\ early = FALSE

-----------------------------------------------------------------------------
(* Raft *)

\* These servers forget what they knew as leaders. Only those in `next` lead afterwards.
Reset(some, next) ==
    /\ leads' = [s \in Server |-> IF s \in some THEN s \in next ELSE leads[s]]
    /\ commit' = [s \in Server |-> IF s \in some THEN 0 ELSE commit[s]]
    /\ announced' = [s \in Server |-> IF s \in some THEN 0 ELSE announced[s]]

\* A vote is synced after all earlier writes.
Elect(c, others) ==
    LET all == others \cup {c}
        e == NewestEpoch + 1
    IN  /\ e <= MaxEpoch /\ Len(log[c]) < MaxLength
        /\ IsMajority(all, Voters(c))
        /\ \A s \in others : UpToDate(log[c], log[s])
        /\ epoch' = [s \in Server |-> IF s \in all THEN e ELSE epoch[s]]
        /\ synced' = [s \in Server |-> IF s \in all THEN Len(log[s]) ELSE synced[s]]
        /\ log' = [log EXCEPT ![c] = Append(@, [epoch |-> e, voters |-> Voters(c)])]
        /\ Reset(all, {c})
        /\ UNCHANGED <<sent, read, changes, committed, early>>

Follow(s, l) ==
    /\ leads[l] /\ epoch[s] < epoch[l]
    /\ epoch' = [epoch EXCEPT ![s] = epoch[l]]
    /\ Reset({s}, {})
    /\ UNCHANGED <<log, synced, sent, read, changes, committed, early>>

IsSettled(l) == commit[l] > 0 /\ log[l][commit[l]].voters = Voters(l)

AppendOwn(l, voters) ==
    /\ leads[l] /\ Len(log[l]) < MaxLength
    /\ log' = [log EXCEPT ![l] = Append(@, [epoch |-> epoch[l], voters |-> voters])]
    /\ UNCHANGED <<epoch, synced, leads, commit, announced, sent, read, committed, early>>

Propose(l) == AppendOwn(l, Voters(l)) /\ UNCHANGED changes

ChangeMembers(l, s) ==
    /\ changes < MaxChanges /\ IsSettled(l) /\ Voters(l) # {s}
    /\ AppendOwn(l, IF s \in Voters(l) THEN Voters(l) \ {s} ELSE Voters(l) \cup {s})
    /\ changes' = changes + 1

\* The leader sends an entry whether or not it has synced it.
Replicate(l, s) ==
    /\ leads[l] /\ s # l /\ epoch[s] = epoch[l]
    /\ \E i \in 2..Len(log[l]) :
        /\ Holds(s, l, i - 1) /\ ~Holds(s, l, i)
        /\ log' = [log EXCEPT ![s] = SubSeq(log[l], 1, i)]
        /\ synced' = [synced EXCEPT ![s] = Min(@, i - 1)]
    /\ UNCHANGED <<epoch, leads, commit, announced, sent, read, changes, committed, early>>

Sync(s) ==
    /\ synced[s] < Len(log[s])
    /\ synced' = [synced EXCEPT ![s] = @ + 1]
    /\ UNCHANGED <<epoch, log, leads, commit, announced, sent, read, changes, committed, early>>

LeaderCommits(l) ==
    /\ leads[l]
    /\ \E i \in (commit[l] + 1)..Len(log[l]) :
        /\ log[l][i].epoch = epoch[l]
        /\ IsMajority({s \in Server : epoch[s] = epoch[l] /\ synced[s] >= i /\ Holds(s, l, i)}, Voters(l))
        /\ commit' = [commit EXCEPT ![l] = i]
        /\ committed' = committed \cup Positions(l, i)
    /\ UNCHANGED <<epoch, log, synced, leads, announced, sent, read, changes, early>>

Crash(s) ==
    /\ log' = [log EXCEPT ![s] = Disk(s)]
    /\ Reset({s}, {})
    /\ UNCHANGED <<epoch, synced, sent, read, changes, committed, early>>

-----------------------------------------------------------------------------
(* The rule. A sync and its announcement are two steps, so a crash can fall between them. *)

MayAnnounce(l, s) ==
    /\ leads[l] /\ s # l
    /\ Settled => IsSettled(l)
    /\ Majority => IsMajority({l, s}, Voters(l))

Announcement(l, s, index) == [to |-> s, epoch |-> epoch[l], index |-> index]

\* A follower's commit changes only the history, and further announcements only raise a read's index. Every violation
\* therefore has a behaviour with one announcement.
Announce(l, s) ==
    /\ sent = {} /\ MayAnnounce(l, s)
    /\ \E i \in (commit[l] + 1)..(IF LeaderSync THEN synced[l] ELSE Len(log[l])) :
        /\ sent' = sent \cup {Announcement(l, s, i)}
        /\ announced' = [announced EXCEPT ![l] = Max(@, i)]
    /\ UNCHANGED <<epoch, log, synced, leads, commit, read, changes, committed, early>>

FollowerCommits(m) ==
    LET s == m.to
        i == Min(m.index, IF FollowerSync THEN synced[s] ELSE Len(log[s]))
    IN  /\ IF CurrentEpoch THEN epoch[s] = m.epoch ELSE epoch[s] >= m.epoch
        /\ EntryEpoch => log[s][i].epoch = m.epoch
        /\ committed' = committed \cup Positions(s, i)
        /\ early' = (early \/ \E j \in 2..i : <<j, log[s][j].epoch>> \notin committed /\ log[s][j] # log[s][j - 1])
        /\ UNCHANGED <<epoch, log, synced, leads, commit, announced, sent, read, changes>>

-----------------------------------------------------------------------------
(* A read. Every committed entry may have been acknowledged. *)

ReadIndex(l) == IF AnnouncedReads THEN Max(commit[l], announced[l]) ELSE commit[l]

\* Only the witnesses can still answer a heartbeat of the read's epoch.
BeginRead(s) ==
    /\ Reads /\ read.stage = "none"
    /\ read' = [stage |-> "asked", at |-> s, epoch |-> epoch[s], floor |-> HighestCommitted,
                witnesses |-> {w \in Server : epoch[w] <= epoch[s]}]

IsAsked(l, stage) == read.stage = stage /\ leads[l] /\ epoch[l] = read.epoch /\ commit[l] > 0

\* The follower takes the index for committed, unless the answer is an announcement.
Answer(index, isAnnouncement) ==
    read' = [stage |-> "answered", floor |-> read.floor, index |-> index, isAnnouncement |-> isAnnouncement]

\* As an announcement, this answer is one that Announce can send too.
AnswerAtOnce(l) ==
    /\ IsAsked(l, "asked") /\ IsMajority({l, read.at}, Voters(l))
    /\ ReadIndex(l) = commit[l] \/ MayAnnounce(l, read.at)
    /\ Answer(ReadIndex(l), ReadIndex(l) > commit[l])

Register(l) ==
    /\ IsAsked(l, "asked")
    /\ read' = [stage |-> "registered", epoch |-> read.epoch, floor |-> read.floor, witnesses |-> read.witnesses,
                index |-> ReadIndex(l)]

AnswerAfterRound(l) ==
    /\ IsAsked(l, "registered") /\ IsMajority(read.witnesses, Voters(l))
    /\ HeldAnswers => read.index <= commit[l]
    /\ Answer(read.index, FALSE)

Read(s) ==
    /\ BeginRead(s) \/ AnswerAtOnce(s) \/ Register(s) \/ AnswerAfterRound(s)
    /\ UNCHANGED <<epoch, log, synced, leads, commit, announced, sent, changes, committed, early>>

-----------------------------------------------------------------------------

\* A read changes nothing else, so a behaviour can end with its answer.
Next ==
    /\ read.stage # "answered"
    /\ \/ \E s \in Server : Propose(s) \/ Sync(s) \/ LeaderCommits(s) \/ Crash(s) \/ Read(s)
       \/ \E l, s \in Server : Follow(s, l) \/ Replicate(l, s) \/ ChangeMembers(l, s) \/ Announce(l, s)
       \/ \E c \in Server : \E others \in SUBSET (Voters(c) \ {c}) : Elect(c, others)
       \/ \E m \in sent : FollowerCommits(m)

Spec == Init /\ [][Next]_vars

Followers == Permutations(FirstVoters \ {First})

\* Even if all servers crash now, each one that can then be elected has every committed entry.
CommittedSurvives ==
    \A c \in Server :
        IsMajority({s \in Server : UpToDate(Disk(c), Disk(s))}, Last(Disk(c)).voters)
            => committed \subseteq Positions(c, synced[c])

LeaderCommitsChangesFirst == ~early

ReadsAreFresh == read.stage = "answered" => read.index >= read.floor

ReadIndexIsCommitted == read.stage = "answered" /\ ~read.isAnnouncement => read.index <= HighestCommitted
=============================================================================
