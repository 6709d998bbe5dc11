package io.canvass.kv.node.cluster.reports;

/**
 * What an operator should do about an alarm.
 *
 * @param runbook the page of the manual with the steps, as a path in the repository
 */
public record Remedy(String text, String runbook) {
    /** Any code is accepted, because a member may run a later release. */
    public static Remedy of(String alarmCode) {
        return switch (alarmCode) {
            case "DISK_LOW" -> runbook("Free some space on the disk or enlarge it, or delete keys and compact the history. If the full node"
                    + " leads, first transfer leadership to a voter with space. Check the inodes too, with df -i.",
                    "full-disk");
            case "NOT_SERVING" -> runbook("Wait for a node that catches up. Stop a removed node, and replace a voter that lost its disk."
                    + " Otherwise check the node's disk, and its network to the other voters.", "alerts");
            case "DISK_UNKNOWN", "DISK_SLOW" -> new Remedy(
                    "Check the disk and the kernel's log. If this node leads, transfer leadership.", "docs/operate/disks.md");
            case "BACKUP_FAILED" -> runbook("Check the destination's network, free space and credentials. The leader tries again by itself.",
                    "backup-and-restore");
            case "CERTIFICATE_EXPIRING", "CERTIFICATE_EXPIRED" -> new Remedy(
                    "Renew the certificate or its CA, and replace the node's files before you restart any node.",
                    "docs/operate/tls.md");
            case "STARTED_EMPTY" -> runbook("Stop all nodes, and restore with sudo canvass restore or kvctl restore."
                    + " If the empty cluster is intended, run kvctl alarms --confirm-empty.", "backup-and-restore");
            case "LINK_BROKEN" -> runbook("Check the network between the two peer ports, in both directions."
                    + " Ask kvctl safe-to-stop before you stop any node.", "alerts");
            case "LEADER_SLOW" -> runbook("If another voter has a better link, disk or CPU, run kvctl leader transfer."
                    + " Otherwise add bandwidth, or limit the load.", "alerts");
            case "STUCK" -> runbook("Keep the node's log, fix the cause that it names, and restart the node.", "alerts");
            case "CORRUPT" -> runbook("Check the disk, stop the node, run kvctl heal, and start it again.", "corrupt-replica");
            case "STATES_DIFFER" -> runbook("Take a snapshot of each replica, and then choose the one to keep.", "corrupt-replica");
            case "ENTRY_REFUSED" -> runbook("Keep the node's log and report a bug. A restart ends the alarm.", "alerts");
            case "MIGRATING" -> runbook(
                    "End the migration with kvctl migrate-etcd finish, or with kvctl migrate-etcd abandon.",
                    "migrate-from-etcd");
            case "DUPLICATE_NODE" -> runbook("Stop the process that runs on the copy, and then clear the alarm.", "replace-a-machine");
            case "DISK_REPLACED" -> runbook("If the old disk is lost, run kvctl member replace. Otherwise mount it again.", "lost-disk");
            case "MEMBER_REPLACED" -> runbook("Find out why the voter lost its disk. The alarm ends after an hour.", "lost-disk");
            case "SAME_NODE_ID" -> new Remedy("Stop the joining node, and give it its own kv.node.id.", "docs/operate/members.md");
            case "FOREIGN_CLUSTER" -> new Remedy(
                    "Decide which cluster the node belongs to, and remove it from the other one.", "docs/operate/members.md");
            case "OUTSIDE_CLUSTER" -> new Remedy("Stop the node, and rejoin the original cluster with kvctl member rejoin.", "docs/operate/members.md");
            case "STRANGE_MESSAGES" -> runbook("Check whether a data directory was copied or is used twice, and then clear the alarm.", "alerts");
            default -> new Remedy("Read the node's log, and look up the code in the manual of the node's version.", "docs/api/admin.md");
        };
    }

    private static Remedy runbook(String text, String name) {
        return new Remedy(text, "docs/runbooks/" + name + ".md");
    }
}
