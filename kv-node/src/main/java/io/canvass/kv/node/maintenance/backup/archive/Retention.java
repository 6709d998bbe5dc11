package io.canvass.kv.node.maintenance.backup.archive;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Which backups to keep.
 *
 * @param newest the number of newest backups, or 0 for all
 * @param days the number of days, in UTC, whose last backup is also kept. Days without a backup do not count, so an outage
 *     expires nothing
 */
public record Retention(int newest, int days) {
    boolean keepsAll() {
        return newest == 0;
    }

    /** @param backups oldest first. The last one never expires */
    List<StoredBackup> expired(List<StoredBackup> backups) {
        List<StoredBackup> expired = new ArrayList<>();
        Set<LocalDate> seen = new HashSet<>();
        int rank = 0;
        for (StoredBackup backup : backups.reversed()) {
            boolean daily = seen.add(LocalDate.ofInstant(backup.time(), ZoneOffset.UTC)) && seen.size() <= days;
            if (++rank > newest && !daily && !keepsAll()) {
                expired.add(backup);
            }
        }
        return expired;
    }
}
