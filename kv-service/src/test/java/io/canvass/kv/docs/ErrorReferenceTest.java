package io.canvass.kv.docs;

import java.io.IOException;

import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.node.support.files.ReferencePage;
import org.junit.jupiter.api.Test;

/** Generates {@code docs/reference/errors.md} from {@link ProblemType}. */
class ErrorReferenceTest {
    @Test
    void thePageIsCurrent() throws IOException {
        StringBuilder page = new StringBuilder("""
                # Errors

                To decide on a retry, use the response's [`outcome` and `retryable` fields](../api/README.md#errors).
                Each node says what to do about a type at `/problems/{type}`, such as `/problems/outcome-unknown`.

                | Status | Type | Meaning |
                |---|---|---|
                """);
        for (ProblemType type : ProblemType.values()) {
            page.append(ReferencePage.row(
                    Integer.toString(type.status()),
                    "`" + type.slug() + "`",
                    ReferencePage.text(type.meaning())));
        }
        ReferencePage.check("errors.md", page);
    }
}
