package io.canvass.kv.node.replication;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

import io.canvass.raft.progress.Impairment;

/** Describes the replicas' impairments for operators. */
public final class Impairments {

    private Impairments() {}

    /** A phrase for each impaired member, including this one, by node ID. */
    public static Map<String, String> ofMembers(RaftAccess raft) {
        Map<String, Impairment> all = new HashMap<>(raft.impairments());
        raft.impairment().ifPresent(own -> all.put(raft.status().self().nodeId(), own));
        return all.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, member -> describe(member.getKey(), member.getValue())));
    }

    public static String describe(String subject, Impairment impairment) {
        return subject + switch (impairment) {
            case LOG_STALLED -> " cannot write to its log";
            case APPLY_STALLED -> " cannot apply entries or read its state";
            case COMMIT_STALLED -> " leads, but cannot commit entries";
            case UNREACHABLE -> " leads, but the other voters cannot call it";
            case CUT_OFF -> " gets no answers from its leader";
            case BEHIND -> " is far behind the other voters";
            case DECLARED -> " cannot store more data";
        };
    }
}
