package io.canvass.spring.trials;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Plays a trial's scenes in random order, each equally often. */
final class Scenes {
    interface Scene {
        void play(Random random) throws Exception;
    }

    private final Map<String, Scene> scenes;
    private final Map<String, Integer> played = new TreeMap<>();
    private final List<String> due = new ArrayList<>();
    private Random last = new Random(0);

    Scenes(Map<String, Scene> scenes) {
        this.scenes = new TreeMap<>(scenes);
    }

    void playNext(Random random) throws Exception {
        last = random;
        if (due.isEmpty()) {
            due.addAll(scenes.keySet());
            Collections.shuffle(due, random);
        }
        String name = due.remove(0);
        scenes.getOrDefault(name, none -> {}).play(random);
        played.merge(name, 1, Integer::sum);
    }

    /** Plays the scenes that a short run has not reached, and returns how often each was played. */
    String finish() throws Exception {
        while (played.size() < scenes.size()) {
            playNext(last);
        }
        return played.toString();
    }
}
