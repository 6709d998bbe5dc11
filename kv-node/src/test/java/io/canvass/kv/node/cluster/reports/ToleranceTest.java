package io.canvass.kv.node.cluster.reports;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.canvass.kv.node.cluster.reports.Tolerance.Link;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ToleranceTest {
    @ParameterizedTest
    @CsvSource({
        "1,'',0", "3,'',1", "3,1-2,0", "3,0-1 0-2 1-2,-1", "5,0-1,2", "5,0-1 2-3,2", "5,0-1 0-2,1",
        "5,1-2 1-3 1-4 2-3 2-4 3-4,0", "31,'',15", "31,0-1,15"
    })
    void brokenLinksLowerItOnlyIfAMajorityNeedsThem(int voters, String links, int failures) {
        Set<Link> broken = new HashSet<>();
        Pattern.compile("(.)-(.)").matcher(links).results()
                .forEach(ends -> broken.add(new Link(ends.group(2), ends.group(1))));

        assertThat(tolerance(voters, broken).failures()).isEqualTo(failures);
    }

    @Test
    void itIsTheNumberOfStopsThatAreSafeInAnyOrder() {
        Random random = new Random(1);
        for (int run = 0; run < 300; run++) {
            int voters = random.nextInt(2, 8);
            Set<Link> broken = new HashSet<>();
            for (int left = random.nextInt(3 * voters); left > 0; left--) {
                int one = random.nextInt(1, voters);
                broken.add(new Link("" + one, "" + random.nextInt(one)));
            }
            Tolerance tolerance = tolerance(voters, broken);
            assertThat(Math.max(-1, tolerance.failures())).as("%s", tolerance).isEqualTo(safeStops(tolerance));
        }
    }

    private static int safeStops(Tolerance cluster) {
        List<String> alive = cluster.healthy();
        boolean works = alive.stream().anyMatch(leader -> cluster.needed()
                <= alive.stream().filter(id -> !cluster.broken().contains(new Link(leader, id))).count());
        return works ? 1 + alive.stream().mapToInt(id -> safeStops(cluster.without(id))).min().orElseThrow() : -1;
    }

    private static Tolerance tolerance(int voters, Set<Link> broken) {
        return new Tolerance(IntStream.range(0, voters).mapToObj(Integer::toString).toList(), Map.of(), broken);
    }
}
