package io.canvass.kv.api;

import java.util.List;

import io.canvass.kv.node.cluster.reports.Survey;
import io.canvass.kv.node.cluster.reports.Surveys;
import io.canvass.kv.node.service.LocalStore;

/** Members with preset reports. */
public final class FakeSurveys implements Surveys {
    private volatile Survey survey = new Survey(LocalStore.CLUSTER_ID, "kv-1", 0, List.of());

    public void answer(Survey next) {
        survey = next;
    }

    @Override
    public Survey ask(Topic topic) {
        return survey;
    }
}
