package io.canvass.spring.config;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;

import static org.assertj.core.api.Assertions.assertThat;

class ConstructionTest {
    static class Settings implements IntSupplier {
        int threads;

        @Override
        public int getAsInt() {
            return threads;
        }
    }

    static class Keeps {
        final Settings settings;
        final AtomicInteger sent = new AtomicInteger();

        Keeps(Settings settings) {
            this.settings = Objects.requireNonNull(settings);
        }

        final int later() {
            return settings.getAsInt();
        }
    }

    static class Inherits extends Keeps {
        Inherits(Settings settings) {
            super(settings);
        }
    }

    record Holds(Settings settings) {}

    static class Calls extends Keeps {
        Calls(Settings settings) {
            super(settings);
            sent.set(settings.getAsInt());
        }
    }

    static class ReadsAField extends Keeps {
        ReadsAField(Settings settings) {
            super(settings);
            sent.set(settings.threads);
        }
    }

    static class CallsItself extends Keeps {
        CallsItself(Settings settings) {
            super(settings);
            sent.set(later());
        }
    }

    static class CallsTheInterface {
        final int threads;

        CallsTheInterface(IntSupplier settings) {
            threads = settings.getAsInt();
        }
    }

    static class Captures extends Keeps {
        Captures(Settings settings) {
            super(settings);
            List.of(1).forEach(one -> sent.set(one / settings.threads));
        }
    }

    static class InheritsACall extends Calls {
        InheritsACall(Settings settings) {
            super(settings);
        }
    }

    static class Injects {
        int threads;

        @Autowired
        void setSettings(Settings settings) {
            threads = settings.threads;
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Keeps.class, Inherits.class, Holds.class})
    void keepingADependencyIsNoUse(Class<?> user) {
        assertThat(Construction.uses(user, Settings.class)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(classes = {Calls.class, ReadsAField.class, CallsItself.class, CallsTheInterface.class, Captures.class,
        InheritsACall.class, Injects.class})
    void readingItIsAUse(Class<?> user) {
        assertThat(Construction.uses(user, Settings.class)).isTrue();
    }
}
