package io.canvass.benchmarks.compare;

/**
 * The limits for the time from a fault to the first acknowledged write, in election timeouts (T).
 *
 * @param shareOfEtcd the limit for the ratio of the medians; infinite if there is none
 */
record FailoverTarget(double median, double p99, double shareOfEtcd) {
    private static final double NO_LIMIT = Double.POSITIVE_INFINITY;

    static FailoverTarget of(Fault fault, int voters) {
        return switch (fault) {
            case KILL -> voters == 3 ? new FailoverTarget(0.12, 0.4, 0.1) : new FailoverTarget(0.12, 2, NO_LIMIT);
            case PAUSE -> new FailoverTarget(1.1, voters == 3 ? 1.5 : 2, NO_LIMIT);
        };
    }

    /** @param measuredShare NaN if etcd was not measured */
    String judge(double measuredMedian, double measuredP99, double measuredShare) {
        String missed = (measuredMedian > median ? ", p50" : "") + (measuredShare > shareOfEtcd ? ", ratio" : "") + (measuredP99 > p99 ? ", p99" : "");
        return Verdict.met(missed.isEmpty()) + missed.replaceFirst(",", "");
    }

    String text() {
        return "p50 <= " + median + " T" + (shareOfEtcd == NO_LIMIT ? "" : " and <= " + Numbers.times(shareOfEtcd)) + ", p99 <= " + p99 + " T";
    }
}
