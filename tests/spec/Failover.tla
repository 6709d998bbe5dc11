------------------------------ MODULE Failover ------------------------------
(* The failover rules on top of PreVote: protection that ends apart from the follower's timer, evidence that the leader is
   gone, and early repeats of a refused round. A behaviour starts with First leading epoch 1, heard by all.

   The only notion of time is whether a server's last leader contact is younger than T. *)
EXTENDS PreVote

CONSTANTS
    First,        \* the leader of epoch 1
    Silenced,     \* the followers that may go without contact for T
    Informed,     \* the followers that may see evidence; it is false unless the leader has restarted
    Leases,       \* TRUE: a follower promises to stay in its epoch for T after each contact
    MaxEvidence,  \* total number of sightings
    MaxRepeats,   \* early rounds after one contact
    GuardTimeout, \* without evidence, protection lasts for T
    GuardAge,     \* evidence that is older than the last contact is ignored
    GuardContact, \* contact undoes evidence
    GuardLease,   \* evidence is ignored under a lease promise
    GuardRepeats  \* the number of early rounds is limited

VARIABLES watch, sightings

allVars == <<node, msgs, troubles, faults, watch, sightings>>

Quiet == [recent |-> FALSE,    \* the last contact of this epoch is younger than T
          contacted |-> FALSE, \* there was contact in this epoch
          report |-> "none",   \* evidence on its way to the core: "fresh", or "stale" once contact has overtaken it
          seen |-> FALSE,      \* history: evidence was seen since the last contact
          gone |-> FALSE,      \* the core has accepted evidence
          refused |-> FALSE,   \* the current round was refused by a voter
          repeats |-> 0]

Heard == [Quiet EXCEPT !.recent = TRUE, !.contacted = TRUE]

FailoverInit ==
    /\ node = [s \in Server |->
                [role |-> IF s = First THEN "Leader" ELSE "Follower", epoch |-> 1, vote |-> First, leader |-> First,
                 heard |-> s # First, left |-> FALSE, round |-> NoRound, out |-> FALSE, log |-> <<1>>, durable |-> 1]]
    /\ msgs = {[type |-> "Append", from |-> First, epoch |-> 1, log |-> <<1>>]}
                \cup {[type |-> "Ack", from |-> s, epoch |-> 1, index |-> 1] : s \in Server}
    /\ troubles = 0
    /\ faults = {}
    /\ watch = [s \in Server |-> IF s = First THEN Quiet ELSE Heard]
    /\ sightings = 0

(* Follows a step of PreVote by s, so node' is already determined. A new epoch forgets the leader. *)
Then(s, w) ==
    /\ watch' = [watch EXCEPT ![s] = IF node'[s].epoch > node[s].epoch THEN Quiet ELSE w]
    /\ UNCHANGED sightings

Protects(s) == node[s].role = "Follower" /\ node[s].heard

Silence(s) ==
    /\ s \in Silenced /\ watch[s].recent
    /\ watch' = [watch EXCEPT ![s].recent = FALSE]
    /\ UNCHANGED <<node, msgs, troubles, faults, sightings>>

(* Rule 1. The timer is a separate, later step. *)
ProtectionEnds(s) ==
    /\ Protects(s)
    /\ GuardTimeout => ~watch[s].recent
    /\ node' = [node EXCEPT ![s].heard = FALSE]
    /\ UNCHANGED <<msgs, troubles, faults, watch, sightings>>

See(s) ==
    /\ s \in Informed /\ node[s].role = "Follower" /\ sightings < MaxEvidence
    /\ sightings' = sightings + 1
    /\ watch' = [watch EXCEPT ![s].report = "fresh", ![s].seen = TRUE]
    /\ UNCHANGED <<node, msgs, troubles, faults>>

(* Rule 3. *)
PeerGone(s) ==
    LET w == watch[s]
        counts == Protects(s) /\ (GuardAge => w.report = "fresh") /\ (GuardLease => ~Leases)
    IN
    /\ w.report # "none"
    /\ node' = [node EXCEPT ![s].heard = @ /\ ~counts]
    /\ watch' = [watch EXCEPT ![s].report = "none", ![s].gone = @ \/ counts]
    /\ UNCHANGED <<msgs, troubles, faults, sightings>>

Hear(s, m, prev, last) ==
    LET w == watch[s]
        isContact == m.epoch > node[s].epoch \/ ~node[s].left
    IN
    /\ ReceiveAppend(s, m, prev, last)
    /\ watch' = [watch EXCEPT ![s] =
                  IF isContact
                  THEN [Heard EXCEPT !.report = IF w.report = "none" THEN "none" ELSE "stale",
                                     !.gone = w.gone /\ ~GuardContact]
                  ELSE w]
    /\ UNCHANGED sightings

(* A follower's timer expires only after its protection has ended, or in its turn after evidence. *)
Ask(s) ==
    /\ ~Protects(s) \/ watch[s].gone
    /\ Canvass(s)
    /\ Then(s, [watch[s] EXCEPT !.refused = FALSE])

(* Lock 4 with repeats: the timer of a refused round expires early, even while the round is open. *)
Repeat(s) ==
    LET w == watch[s] IN
    /\ w.refused /\ w.contacted
    /\ GuardRepeats => w.repeats < MaxRepeats
    /\ TimerRunsOut(s)
    /\ Then(s, [w EXCEPT !.repeats = @ + 1])

Promised(s) == Leases /\ Protects(s)

Receive(s) ==
    \E m \in msgs :
        \/ m.type = "Append" /\ \E last \in 0..Len(m.log) : \E prev \in 0..last : Hear(s, m, prev, last)
        \/ /\ m.type = "VoteResponse" /\ m.to = s
           /\ ReceiveVoteResponse(s, m)
           /\ Then(s, [watch[s] EXCEPT !.refused = @ \/ ~m.granted])
        \/ /\ \/ m.type = "Append" /\ FenceAppend(s, m)
              \/ m.type = "VoteRequest" /\ (m.pre \/ ~Promised(s)) /\ ReceiveVoteRequest(s, m)
              \/ m.type \in {"VoteResponse", "Fenced"} /\ m.to = s /\ ~Promised(s) /\ HigherEpoch(s, m)
           /\ Then(s, watch[s])

FailoverNext ==
    \E s \in Server :
        \/ Silence(s) \/ ProtectionEnds(s) \/ See(s) \/ PeerGone(s) \/ Ask(s) \/ Repeat(s) \/ Receive(s)
        \/ (TimerRunsOut(s) \/ Persisted(s)) /\ Then(s, watch[s])
        \/ Restart(s) /\ Then(s, Quiet)

FailoverSpec == FailoverInit /\ [][FailoverNext]_allVars

FailoverView == <<View, watch, sightings>>

(* A follower that has seen evidence counts as out of contact. *)
InContact(s) == watch[s].recent /\ ~watch[s].seen

(* A follower in contact refuses pre-votes and asks for none. A majority in contact therefore leaves no majority to grant. *)
ContactProtects == \A s \in Server : InContact(s) => Protects(s)

(* For configurations in which Silenced and Informed together are a minority, and nothing restarts. *)
NoElection == \A s \in Server : node[s].epoch = 1

LeasePromiseIsKept == Leases => \A s \in Server : watch[s].recent => Protects(s)

RepeatsAreBounded == \A s \in Server : watch[s].repeats <= MaxRepeats
==============================================================================
