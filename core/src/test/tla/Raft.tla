-------------------------------- MODULE Raft --------------------------------
(* Safety of Perigee's Raft variant, for a fixed set of voters.

   The model has no messages. A node reads the state of its peer, and a lost
   message is a step that is not taken. A leader receives every possible report
   at once and keeps it for its whole term, even if the sender crashes. It
   therefore commits and admits no later than a real leader.

   Steps that can only disable other steps are left out:
   - Pre-vote. Any node may campaign for any newer term, which also covers
     stale pre-votes and leader transfer.
   - A kill, or stepping down. An idle leader can do all that a follower can.
   - A campaign without grants, and a force that no leader counts.

   Not modelled: membership changes, snapshots, timers, liveness, and messages
   that are delivered to a later start of their receiver. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
    Nodes,
    MaxTerm,
    MaxEntries, \* created by all leaders together, including no-ops
    MaxCrashes, \* power losses and disk losses
    Level,      \* "DURABLE" or "REPLICATED"
    EarlyLoss,  \* whether data may be lost before the other founders are admitted
    Defect      \* "none", or the rule that a negative control breaks

VARIABLES
    term, hasVoted, role,
    log,        \* the terms of the appended entries
    durable,    \* the length of the forced prefix
    recovering, \* the nodes that count for no majority
    votes,      \* votes[c]: the answers to candidate c
    acks,       \* acks[l][i]: the answers that report entry i to leader l
    recovery,   \* recovery[l][n]: the conditions for leader l to admit node n
    \* History, for the bounds and the properties:
    damaged,    \* the recovering nodes that have lost data
    elected,    \* elected[t]: the number of elections won in term t
    committed,  \* committed[t]: the prefix committed in term t
    entries, crashes

ballots == <<term, hasVoted, role, votes, elected>>
logs == <<log, durable, entries>>
faults == <<recovering, damaged, crashes>>
vars == <<ballots, logs, faults, acks, recovery, committed>>

Terms == 1..MaxTerm
Symmetry == Permutations(Nodes)
Min(a, b) == IF a < b THEN a ELSE b
Max(S) == CHOOSE a \in S : \A b \in S : a >= b
Prefix(s, length) == SubSeq(s, 1, length)
IsPrefix(s, t) == Len(s) <= Len(t) /\ s = Prefix(t, Len(s))
Common(s, t) == Max({i \in 0..Min(Len(s), Len(t)) : i = 0 \/ s[i] = t[i]})
LastTerm(n) == IF log[n] = <<>> THEN 0 ELSE log[n][Len(log[n])]
Covers(c, n) == IF LastTerm(c) = LastTerm(n) THEN Len(log[c]) >= Len(log[n])
                                             ELSE LastTerm(c) > LastTerm(n)
Leads(l) == role[l] = "leader" /\ LastTerm(l) = term[l]

-----------------------------------------------------------------------------
(* Quorums. An answer counts if its sender was not recovering at that time. *)

Answers(S) == [all |-> S, counted |-> IF Defect = "countRecovering" THEN S ELSE S \ recovering]
NoAnswers == [all |-> {}, counted |-> {}]
IsQuorum(a) == 2 * Cardinality(a.counted) > Cardinality(Nodes) \/ a.all = Nodes

\* All quorums are stored as one value, which saves states.
Merge(a, b) == LET sum == [all |-> a.all \cup b.all, counted |-> a.counted \cup b.counted]
               IN IF IsQuorum(sum) THEN [all |-> Nodes, counted |-> Nodes] ELSE sum

-----------------------------------------------------------------------------
(* Elections. A node votes once per term and never repeats a grant. *)

Follow(n, newTerm, voted) ==
    /\ role' = [role EXCEPT ![n] = "follower"]
    /\ term' = [term EXCEPT ![n] = newTerm]
    /\ hasVoted' = [hasVoted EXCEPT ![n] = voted]
    /\ votes' = [votes EXCEPT ![n] = NoAnswers]
    /\ UNCHANGED elected

AppendEntry(l, t) ==
    /\ log' = [log EXCEPT ![l] = Append(@, t)]
    /\ entries' = entries + 1
    /\ UNCHANGED durable

\* Node n votes for c in term t. The first grant starts the campaign, the last one wins it.
\* Past MaxEntries a new leader is still checked, but stops before its no-op.
Vote(n, c, t) ==
    /\ term[c] < t \/ (term[c] = t /\ role[c] = "candidate")
    /\ term[n] < t \/ (term[n] = t /\ ~hasVoted[n])
    /\ n # c /\ Covers(c, n)
    /\ term' = [term EXCEPT ![n] = t, ![c] = t]
    /\ hasVoted' = [hasVoted EXCEPT ![n] = TRUE, ![c] = TRUE]
    /\ LET grants == Merge(IF term[c] = t THEN votes[c] ELSE NoAnswers, Answers({c, n}))
           wins == IsQuorum(grants)
       IN /\ role' = [role EXCEPT ![n] = "follower", ![c] = IF wins THEN "leader" ELSE "candidate"]
          /\ votes' = [votes EXCEPT ![n] = NoAnswers, ![c] = IF wins THEN NoAnswers ELSE grants]
          /\ elected' = [elected EXCEPT ![t] = IF wins THEN @ + 1 ELSE @]
          /\ IF wins /\ entries < MaxEntries THEN AppendEntry(c, t) ELSE UNCHANGED logs
    /\ UNCHANGED faults

Heartbeat(n, l) ==
    /\ Leads(l)
    /\ term[n] < term[l] \/ (term[n] = term[l] /\ role[n] = "candidate")
    /\ Follow(n, term[l], term[n] = term[l])
    /\ UNCHANGED <<logs, faults>>

-----------------------------------------------------------------------------
(* Replication and admission. *)

Write(l) == Leads(l) /\ entries < MaxEntries /\ AppendEntry(l, term[l]) /\ UNCHANGED <<ballots, faults>>

Cut(n, length) ==
    /\ log' = [log EXCEPT ![n] = Prefix(@, length)]
    /\ durable' = [durable EXCEPT ![n] = Min(@, length)]
    /\ UNCHANGED entries

Pull(n, l) ==
    /\ role[n] = "follower" /\ term[n] = term[l] /\ Leads(l) /\ log[n] # log[l]
    /\ LET common == Common(log[n], log[l])
       IN IF common < Len(log[n]) THEN Cut(n, common)
          ELSE /\ log' = [log EXCEPT ![n] = Append(@, log[l][common + 1])]
               /\ UNCHANGED <<durable, entries>>
    /\ UNCHANGED <<ballots, faults>>

\* The nodes that can answer leader l now, including l.
Followers(l) == {n \in Nodes : term[n] = term[l] /\ role[n] # "candidate"}
Holds(n, l, i) == i <= Len(log[n]) /\ log[n][i] = log[l][i]
MayCount(l, i) == log[l][i] = term[l] \/ Defect = "countOlderTerms"

Force(n, l) ==
    /\ Level = "DURABLE" /\ Leads(l) /\ n \in Followers(l)
    /\ \E i \in durable[n] + 1..Len(log[l]) :
           /\ Holds(n, l, i) /\ MayCount(l, i) /\ ~IsQuorum(acks[l][i])
           /\ durable' = [durable EXCEPT ![n] = i]
    /\ UNCHANGED <<ballots, log, entries, faults>>

\* The step includes the force that admission requires.
\* This rule is safe for three voters only. With five, an open campaign may hold the lost vote
\* of n, so Leadership also waits for all voters or for the end of such campaigns.
Admit(n, l) ==
    /\ n \in recovering /\ Leads(l) /\ n \in Followers(l)
    /\ committed[term[l]] # <<>>
    /\ IsQuorum(recovery[l][n].confirmed)
    /\ Holds(n, l, recovery[l][n].end)
    /\ durable' = [durable EXCEPT ![n] = Max({@, recovery[l][n].end})]
    /\ hasVoted' = [hasVoted EXCEPT ![n] = TRUE]
    /\ recovering' = recovering \ {n}
    /\ damaged' = damaged \ {n}
    /\ UNCHANGED <<term, role, votes, elected, log, entries, crashes>>

-----------------------------------------------------------------------------
(* Crashes. Each step includes the restart. *)

\* The assumption of the protocol: at most a minority has lost data at a time.
LoseData(n) ==
    /\ 2 * Cardinality((IF EarlyLoss THEN damaged ELSE recovering) \cup {n}) < Cardinality(Nodes)
    /\ damaged' = damaged \cup {n}
    /\ recovering' = recovering \cup {n}

\* At level DURABLE a power loss with a fully forced log is a kill.
PowerLoss(n) ==
    /\ IF Level = "REPLICATED" THEN LoseData(n)
       ELSE durable[n] < Len(log[n]) /\ UNCHANGED <<recovering, damaged>>
    /\ \E length \in durable[n]..Len(log[n]) : Cut(n, length)
    /\ Follow(n, term[n], hasVoted[n])

DiskLoss(n) == LoseData(n) /\ Cut(n, 0) /\ Follow(n, 0, FALSE)

Crash(n) == crashes < MaxCrashes /\ crashes' = crashes + 1 /\ (PowerLoss(n) \/ DiskLoss(n))

-----------------------------------------------------------------------------
(* Reports. After every step, each leader collects answers and commits. *)

Reporters(l, i) ==
    {n \in Followers(l) : /\ Holds(n, l, i)
                          /\ MayCount(l, i)
                          /\ i <= durable[n] \/ Level = "REPLICATED" \/ Defect = "countAppended"}

NextAcks(l) ==
    [i \in 1..Len(log'[l]) |->
        Merge(IF i <= Len(acks[l]) THEN acks[l][i] ELSE NoAnswers, Answers(Reporters(l, i))')]

NextRecovery(l, restarted) ==
    [n \in recovering' |->
        LET known == IF Leads(l) /\ n \notin restarted THEN recovery[l][n]
                     ELSE [end |-> Len(log'[l]), confirmed |-> NoAnswers]
        IN [known EXCEPT !.confirmed = Merge(@, Answers(Followers(l))')]]

CommittedBy(l) == Prefix(log[l], Max({0} \cup {i \in 1..Len(acks[l]) : IsQuorum(acks[l][i])}))

Report(restarted) ==
    \E leaders \in {{l \in Nodes : Leads(l)'}} :
        /\ acks' = [l \in Nodes |-> IF l \in leaders THEN NextAcks(l) ELSE <<>>]
        /\ recovery' = [l \in Nodes |-> IF l \in leaders THEN NextRecovery(l, restarted) ELSE <<>>]
        /\ committed' = [t \in Terms |->
               IF \A l \in leaders : term'[l] # t THEN committed[t]
               ELSE CommittedBy(CHOOSE l \in leaders : term[l] = t)']

-----------------------------------------------------------------------------
Each(value) == [n \in Nodes |-> value]

Init ==
    /\ term = Each(0) /\ hasVoted = Each(FALSE) /\ role = Each("follower")
    /\ log = Each(<<>>) /\ durable = Each(0)
    /\ recovering = Nodes /\ damaged = {}
    /\ votes = Each(NoAnswers) /\ acks = Each(<<>>) /\ recovery = Each(<<>>)
    /\ elected = [t \in Terms |-> 0] /\ committed = [t \in Terms |-> <<>>]
    /\ entries = 0 /\ crashes = 0

Step(n) ==
    \/ Write(n)
    \/ \E c \in Nodes, t \in Terms : Vote(n, c, t)
    \/ \E l \in Nodes : Heartbeat(n, l) \/ Pull(n, l) \/ Force(n, l) \/ Admit(n, l)

Next == \E n \in Nodes : (Step(n) /\ Report({})) \/ (Crash(n) /\ Report({n}))

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties. *)

OneLeaderPerTerm == \A t \in Terms : elected[t] <= 1

LogMatching == \A m, n \in Nodes : IsPrefix(Prefix(log[m], Common(log[m], log[n])), log[n])

LeaderCompleteness ==
    \A l \in Nodes : role[l] = "leader" => \A t \in 1..term[l] : IsPrefix(committed[t], log[l])

CommitsAgree ==
    \A t, u \in Terms : Len(committed[t]) <= Len(committed[u]) => IsPrefix(committed[t], committed[u])

CommitsSurvive == \A t \in Terms : \E n \in Nodes : IsPrefix(committed[t], log[n])

\* Only a crash removes an entry that was committed in the node's term or before.
CommitsAreNeverCut ==
    [][\A n \in Nodes : Len(log'[n]) < Len(log[n]) /\ crashes' = crashes =>
           \A t \in 1..term[n] : Common(committed[t], log[n]) <= Len(log'[n])]_vars
=============================================================================
