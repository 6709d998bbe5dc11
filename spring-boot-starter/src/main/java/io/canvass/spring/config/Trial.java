package io.canvass.spring.config;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.util.StringUtils;

/**
 * The rules for the check of one proposal. Its author may lack the right to change the application, so the check has a
 * budget, and loads nothing that the proposal names. Used by one thread.
 */
final class Trial {
    /** In characters that the check reads. Placeholders that refer to each other could otherwise fill the heap. */
    private static final long BUDGET = 16 << 20;
    /** A placeholder may stand for a local value, whose length is not counted. */
    private static final int PLACEHOLDER_COST = 1 << 10;
    private static final int DECRYPTION_COST = 32 << 10;
    /** Static, because Spring Boot reads the documents from places that know no application. */
    private static final ThreadLocal<Trial> CURRENT = new ThreadLocal<>();

    private final BooleanSupplier mayDecrypt;
    private long spent;
    private Optional<String> stopped = Optional.empty();
    private Optional<Coverage> coverage = Optional.empty();

    Trial(BooleanSupplier mayDecrypt) {
        this.mayDecrypt = mayDecrypt;
    }

    static Optional<Trial> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    <T> T run(Supplier<T> work) {
        CURRENT.set(this);
        try {
            return work.get();
        } finally {
            CURRENT.remove();
        }
    }

    void cover(Coverage changes) {
        coverage = Optional.of(changes);
    }

    /** Present once the files have been parsed. */
    Optional<Coverage> coverage() {
        return coverage;
    }

    /** Why the check was cut short. The code in between may have caught the exception. */
    Optional<String> stopped() {
        return stopped;
    }

    void read(String value) {
        spend(8L + value.length() + (long) PLACEHOLDER_COST * StringUtils.countOccurrencesOf(value, "${"));
    }

    void decrypt() {
        if (!mayDecrypt.getAsBoolean()) {
            refuse("Too many recent proposals had a {cipher} value that cannot be decrypted. Ask again in an hour");
        }
        spend(DECRYPTION_COST);
    }

    private void spend(long cost) {
        spent += cost;
        if (spent > BUDGET) {
            refuse("The files have too much text, or too many placeholders or new secrets, for a check");
        }
    }

    void refuse(String reason) {
        stopped = Optional.of(stopped.orElse(reason));
        throw new IllegalStateException(reason);
    }

    /** Outside a trial, this adds nothing. */
    static BindHandler guard(BindHandler parent) {
        return current().flatMap(Trial::coverage).map(found -> found.watch(parent)).orElse(parent);
    }
}
