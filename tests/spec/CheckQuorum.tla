---------------------------- MODULE CheckQuorum ----------------------------
(* Check Quorum, reads and leader leases in discrete time. One follower stands for the rest of the leader's majority.
   Messages are lost, repeated and delayed by any time. The leader can pause in any tick, and its timer may run before it
   has read its socket. *)
EXTENDS Integers

CONSTANTS
    T,           \* the election timeout, in ticks
    MaxTime,
    ByArrival,   \* silence counts from the arrival of an answer, and not from its request
    SkipPauses,  \* a tick in which the leader cannot listen is no silence
    SecondLook,  \* the leader listens for one more tick before it resigns
    ProofBySend, \* leases and max-staleness count from the request
    ReadRounds   \* only an answer to a later request confirms a read

VARIABLES now, leader, follower, requests, answers, socket, quiet, lapsed

vars == <<now, leader, follower, requests, answers, socket, quiet, lapsed>>

Never == 1000
Max(a, b) == IF a > b THEN a ELSE b

Init ==
    /\ now = 0
    /\ leader = [leads |-> TRUE, silentSince |-> 0, look |-> Never, proof |-> 0,
                 read |-> "none",  \* or "waits" or "served"
                 late |-> FALSE]   \* history: the read began after a successor was elected
    /\ follower = [heard |-> 0, left |-> Never]
    /\ requests = {} /\ answers = {} /\ socket = {}
    /\ quiet = 0       \* history: the ticks in which the leader has listened since an answer reached its socket
    /\ lapsed = FALSE  \* history: quiet has reached T, and the leader has read no answer since

Replaced == follower.left # Never
Silent == now - leader.silentSince >= T
TimerIsDue == IF leader.look = Never THEN Silent ELSE now >= leader.look

Send ==
    /\ requests' = requests \cup {[sent |-> now, afterRead |-> leader.read # "none"]}
    /\ UNCHANGED <<now, leader, follower, answers, socket, quiet, lapsed>>

Answer(m) ==
    /\ ~Replaced
    /\ answers' = answers \cup {m}
    /\ follower' = [follower EXCEPT !.heard = now]
    /\ UNCHANGED <<now, leader, requests, socket, quiet, lapsed>>

(* The follower's own pauses only make this later. *)
ElectAnother ==
    /\ ~Replaced /\ now - follower.heard >= T
    /\ follower' = [follower EXCEPT !.left = now]
    /\ UNCHANGED <<now, leader, requests, answers, socket, quiet, lapsed>>

(* At most one answer arrives during a tick. *)
Tick(listened) ==
    /\ now < MaxTime /\ now' = now + 1
    /\ \/ socket' = socket /\ quiet' = quiet + listened
       \/ \E m \in answers : socket' = socket \cup {m} /\ quiet' = 0
    /\ lapsed' = (lapsed \/ quiet' >= T)
    /\ UNCHANGED <<follower, requests, answers>>

Listen == socket = {} /\ ~TimerIsDue /\ Tick(1) /\ UNCHANGED leader

Pause ==
    /\ Tick(0)
    /\ leader' = IF SkipPauses
                 THEN [leader EXCEPT !.silentSince = @ + 1, !.look = IF @ = Never THEN @ ELSE @ + 1]
                 ELSE leader

Receive(m) ==
    /\ socket' = socket \ {m}
    /\ lapsed' = FALSE
    /\ leader' = [leader EXCEPT !.silentSince = IF ByArrival THEN now ELSE Max(@, m.sent),
                                !.proof = IF ProofBySend THEN Max(@, m.sent) ELSE now,
                                !.read = IF @ = "waits" /\ (ReadRounds => m.afterRead) THEN "served" ELSE @]
    /\ UNCHANGED <<now, follower, requests, answers, quiet>>

(* Other timers cause a check too, so it can run at any time. *)
Check ==
    LET look == IF ~Silent THEN Never
                ELSE IF leader.look # Never THEN leader.look
                ELSE IF SecondLook THEN now + 1 ELSE now
    IN
    /\ leader' = [leader EXCEPT !.look = look, !.leads = now < look]
    /\ UNCHANGED <<now, follower, requests, answers, socket, quiet, lapsed>>

BeginRead ==
    /\ leader.read = "none"
    /\ leader' = [leader EXCEPT !.read = "waits", !.late = Replaced]
    /\ UNCHANGED <<now, follower, requests, answers, socket, quiet, lapsed>>

Next ==
    /\ leader.leads
    /\ \/ Send \/ ElectAnother \/ Listen \/ Pause \/ Check \/ BeginRead
       \/ \E m \in requests : Answer(m)
       \/ \E m \in socket : Receive(m)

Spec == Init /\ [][Next]_vars

AtMostThreeRequests == \A a, b, c, d \in requests : a \in {b, c, d} \/ b \in {c, d} \/ c = d

NoNeedlessResignation == ~leader.leads => lapsed

ResignsInTime == quiet <= T + 1

ReadsAreFresh == leader.read = "served" => ~leader.late

LeaseIsSafe == now - leader.proof < T => ~Replaced

StalenessIsTrue == leader.proof <= follower.left
==============================================================================
