package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ReportTest {
    private static final List<Row> ROWS = Rows.all(new Floor(1, 2), "", 1);

    private final Report report = new Report("", "etcd");

    @Test
    void theRatioIsTheMedianOfThePairsAndFailuresAddUp() {
        String line = report.add(new Result(row("write"),
                List.of(new Sample(4, 20, 0, 3), new Sample(9, 10, 0, 1), new Sample(6, 30, 0, 2)),
                List.of(new Sample(8, 40, 2, 1), new Sample(10, 40, 0, 4), new Sample(4, 40, 1, 1)), 0));

        assertThat(line).isEqualTo("| One caller's write | 3.0 ms | 6.0 ms | 8.0 ms | 0.90 (0.50 to 1.50)"
                + " | 20 ms, 40 ms | 0, 3 |\n");
        assertThat(report.markdown()).contains("| One caller's write | 2.00 ms | 1.00 ms | **2.00 (0.25 to 3.00)** |\n");
    }

    @Test
    void aLongerTimeALowerRateAndALongerTailAreBehind() {
        assertThat(report.add(pair("read", new Sample(2, 5, 0), new Sample(1, 5, 0))))
                .endsWith("| **2.00 (2.00 to 2.00)** | 5.0 ms, 5.0 ms | 0, 0 |\n");
        assertThat(report.add(pair("write", new Sample(1, 45, 0), new Sample(2, 44, 0)))).doesNotContain("*");
        assertThat(report.add(pair("reads", new Sample(1000, 5, 0), new Sample(2000, 5, 0))))
                .endsWith("| **0.50 (0.50 to 0.50)** | 5.0 ms, 5.0 ms | 0, 0 |\n");
        assertThat(report.add(pair("writes", new Sample(2000, 6, 1), new Sample(1000, 5, 0))))
                .endsWith("| 2.00 (2.00 to 2.00) | **6.0 ms, 5.0 ms** | **1, 0** |\n");
    }

    @Test
    void aRowThatWasNotWarmIsMarked() {
        List<Sample> runs = List.of(new Sample(1, 1, 0));

        assertThat(report.add(new Result(row("read"), runs, runs, 0.029))).startsWith("| One caller's read |");
        assertThat(report.add(new Result(row("write"), runs, runs, 0.03))).startsWith("| One caller's write (not warm: 3.0%) |");
    }

    @Test
    void theColdRateIsAShareOfEachStoresOwnWarmRate() {
        Result cold = pair("cold-share", new Sample(300, 1, 0), new Sample(800, 1, 0));

        assertThat(report.add(cold.asShareOf(pair("writes", new Sample(3000, 1, 0), new Sample(1000, 1, 0)))))
                .contains("| 10% | 80% | **0.13 (");
    }

    @Test
    void theShortTableHasTheRowsOfTheReadme() throws IOException {
        ROWS.forEach(row -> report.add(pair(row.name(), new Sample(1, 1, 0), new Sample(2, 2, 0))));
        String readme = Files.readString(Repository.root().resolve("README.md"));

        assertThat(titles(report.markdown(), "## For the README")).isEqualTo(titles(readme, "## Performance"));
    }

    @Test
    void theErrorsOfEtcdsToolAreCounted() {
        String output = "  Requests/sec:\t1234.5\n  0.001 [40]\t|\n  99% in 0.25 secs.\nError distribution:\n  [7]\ttimeout\n  [2]\tdenied\n";

        assertThat(EtcdTool.parse(output)).isEqualTo(new Sample(1234.5, 250, 9));
    }

    /** The first column of the table under a heading, without the row of the large run. */
    private static List<String> titles(String page, String heading) {
        return page.substring(page.indexOf(heading)).split("\n## ", 2)[0].lines()
                .filter(line -> line.startsWith("|") && !line.contains("million keys"))
                .map(line -> line.substring(0, line.indexOf('|', 1)))
                .toList();
    }

    private static Result pair(String name, Sample canvass, Sample etcd) {
        return new Result(row(name), List.of(canvass), List.of(etcd), 0);
    }

    private static Row row(String name) {
        return ROWS.stream().filter(row -> row.name().equals(name)).findFirst().orElseThrow();
    }
}
