package io.canvass.kv.monitoring;

import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.support.files.ReferencePage;

/** Generates {@code docs/reference/metrics.md} from a scrape of running nodes. */
final class MetricsPage {
    /** This metric is registered on first use, so whether a scrape contains it depends on the earlier requests. */
    private static final String LIMIT_REFUSALS = "kv_limit_refusals_total";

    private MetricsPage() {}

    static String of(Scrape scrape) {
        StringBuilder page = new StringBuilder("""
                # Metrics

                See [monitoring](../operate/monitoring.md#scrape) for scraping. Histograms have buckets from 0.1 ms to 10 s, and those of requests from 1 ms. Histograms and summaries
                also have `_count`, `_sum` and `_max` (the recent maximum). Proposals or reads that are handled together count as one sample. A gauge is NaN
                where it does not apply, such as `kv_peer_lag` on a follower.

                | Metric | Type | Labels | Meaning |
                |---|---|---|---|
                """);
        for (String family : scrape.families()) {
            if (family.startsWith("kv_") && !family.endsWith("_max") && !family.equals(LIMIT_REFUSALS)) {
                page.append(ReferencePage.row(
                        "`" + family + "`",
                        scrape.typeOf(family),
                        labels(scrape, family),
                        ReferencePage.text(scrape.descriptionOf(family))));
            }
        }
        return page.append("""

                More metrics appear only when needed:

                - `kv_auth_issuer_keys_age_seconds{issuer}` is the time since the node last read an issuer's \
                keys, or else since its start.
                - `kv_auth_token_expiry_days{token}` is the time until a token expires, and negative afterwards. It covers the 100 tokens nearest to their expiry.
                - `kv_limit_refusals_total{limit}` counts requests that exceeded a [limit](limits.md).
                - `kv_tls_certificate_expiry_days{bundle}` is the time until the certificate or one of its CAs expires.

                The `kv_etcd_*` metrics exist only if the etcd port is on.

                The `queue` label is `inbox` (waiting for the consensus loop), `log_writer` (waiting for the disk), `outbox` (messages waiting for a sync),
                `proposals`, `reads` or `apply`. The `kind` of an alarm is `corrupt`, `states_differ`, `disk_low` or `other`.

                Spring Boot adds `http_*`, `jvm_*`, `process_*`, `system_*`, `tomcat_*`, `logback_*`, `application_*` and `disk_*`. In
                `http_server_requests_seconds`, `uri` is the route, never a key. `disk_*` describes the working directory, not the data directory.
                """).toString();
    }

    private static String labels(Scrape scrape, String family) {
        return Stream.of(family, family + "_count")
                .flatMap(series -> scrape.labelsOf(series).keySet().stream())
                .sorted()
                .map(label -> "`" + label + "`")
                .collect(Collectors.joining(", "));
    }
}
