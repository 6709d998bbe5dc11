package io.canvass.kv.node.service.access;

import java.util.List;
import java.util.Locale;

import io.canvass.proto.kv.v1.Command;

/**
 * What happens to one role or principal.
 *
 * @param details what an update changes, or why something is kept; never a secret
 * @param commands to be applied in this order
 */
public record AccessChange(Action action, Declaration.Kind kind, String name, List<String> details, List<Command> commands) {
    public enum Action {
        CREATE,
        UPDATE,
        DELETE,
        /** Exists already, and is marked as declared by this file. */
        ADOPT,
        /** Not declared, but not deleted either. */
        KEEP;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
