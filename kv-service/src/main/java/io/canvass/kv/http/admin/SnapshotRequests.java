package io.canvass.kv.http.admin;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;

import io.canvass.kv.http.calls.ReadParameters;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Callers;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.LongWork;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.http.request.UploadChecks;
import io.canvass.kv.node.maintenance.backup.BackupRunningException;
import io.canvass.kv.node.maintenance.backup.Backups;
import io.canvass.kv.node.maintenance.backup.InvalidSnapshotException;
import io.canvass.kv.node.maintenance.backup.SnapshotCheck;
import io.canvass.kv.node.maintenance.backup.SnapshotFormat;
import io.canvass.kv.node.maintenance.backup.SnapshotHeader;
import io.canvass.kv.node.maintenance.backup.SnapshotTooLargeException;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoreException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code GET /v1/snapshot} and {@code POST /v1/snapshot/verify}. */
@Component
final class SnapshotRequests implements Endpoints {
    private static final String VERIFY_LIMIT_PROPERTY = "kv.backup.max-verify-size";
    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    /** Enough bytes to recognize the file type. */
    private static final int START_BYTES = 128;

    private final Backups backups;
    private final ReadBarrier reads;
    private final Security security;

    SnapshotRequests(Backups backups, ReadBarrier reads, Security security) {
        this.backups = backups;
        this.reads = reads;
        this.security = security;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.control("/v1/snapshot", "GET", Access.to(Right.BACKUP), this::get),
                Endpoint.control("/v1/snapshot/verify", "POST", Access.to(Right.BACKUP), this::verify));
    }

    /** Sends this node's state as one file. A digest in a header must be computed first, so a client may decline it. */
    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), List.of(ReadParameters.CONSISTENCY));
        Consistency consistency = ReadParameters.consistency(query);
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_OCTET_STREAM_VALUE, "Accept that type or */*.");
        Consistency had = reads.awaitFreshness(consistency);
        // Authorize again, because the caller's rights may have changed while this node caught up.
        security.require(Callers.of(request, security), RequiredPermission.of(Right.BACKUP));
        boolean digested = Digests.isWanted(request);
        LongWork.call("kv-snapshot", () -> {
            try (Backups.Backup backup = digested ? backups.begin() : backups.beginWithoutDigest()) {
                describe(request, response, had, backup);
                // Tomcat would drop the body for HEAD, but the whole snapshot would still be read.
                if (!request.getMethod().equals("HEAD")) {
                    response.flushBuffer();
                    backup.writeTo(response.getOutputStream());
                }
                return backup;
            } catch (BackupRunningException e) {
                throw running(e);
            } catch (Backups.NoSpaceException e) {
                throw response.isCommitted() ? new IllegalStateException(e.getMessage(), e) : noSpace(e);
            } catch (Backups.BrokenOffException e) {
                throw brokenOff(response, e);
            } catch (IOException e) {
                // An IOException would count as the client's, and leave the connection open.
                if (response.isCommitted() && e.getCause() instanceof StoreException) {
                    throw new IllegalStateException(e.getMessage(), e);
                }
                throw e;
            }
        });
    }

    private static RuntimeException brokenOff(HttpServletResponse response, Backups.BrokenOffException e) {
        if (response.isCommitted()) {
            // This is a server failure. It is logged, and the client sees the connection close.
            return new IllegalStateException(e.getMessage(), e);
        }
        return Problem.of(ProblemType.OVERLOADED, e.getMessage() + ". Nothing was sent. Retry later or on another node. The"
                + " limits are kv.backup.max-duration and kv.backup.bytes-per-second.").asException();
    }

    private void describe(
            HttpServletRequest request, HttpServletResponse response, Consistency consistency, Backups.Backup backup) {
        SnapshotHeader header = backup.header();
        Replies.stamp(request, response, reads.view());
        response.setHeader("Kv-Consistency", consistency.word());
        response.setHeader("Kv-Revision", Long.toString(header.revision()));
        response.setHeader("Kv-Cluster-Id", header.clusterId().toString());
        backup.sha256().ifPresent(digest -> response.setHeader(Digests.HEADER, Digests.format(digest)));
        response.setHeader("Content-Disposition", "attachment; filename=\"canvass-r" + header.revision() + "-"
                + FILE_TIME.format(header.createdAt()) + ".snapshot\"");
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("Accept-Ranges", "none");
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setContentType(MediaType.APPLICATION_OCTET_STREAM_VALUE);
        response.setContentLengthLong(header.totalBytes());
    }

    /** Checks a snapshot without keeping it. */
    private void verify(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters.parse(request.getQueryString(), List.of());
        RequestHeaders.requirePlainBody(request);
        SnapshotCheck.Verified verified = LongWork.call("kv-snapshot-verify", () -> read(request));
        if (!Digests.matches(request, verified.sha256())) {
            throw invalid("its SHA-256 is " + Digests.format(verified.sha256()) + ", which does not match the header "
                    + Digests.HEADER + "; the snapshot is intact, but it is a different one");
        }
        Replies.sendUncached(request, response, reads.view(), json -> report(json, verified));
    }

    private SnapshotCheck.Verified read(HttpServletRequest request) throws IOException {
        try {
            InputStream upload = new BufferedInputStream(new UploadStream(request.getInputStream(), backups.maxDuration()));
            requireUnchanged(request, upload);
            return backups.verify(upload);
        } catch (BackupRunningException e) {
            throw running(e);
        } catch (InvalidSnapshotException e) {
            throw invalid(e.what());
        } catch (SnapshotTooLargeException e) {
            throw tooLarge(e);
        } catch (Backups.NoSpaceException e) {
            throw noSpace(e);
        } catch (UploadStream.StalledException e) {
            throw Problem.of(ProblemType.REQUEST_TIMEOUT, "The snapshot upload did not finish: " + e.getMessage()
                    + ". Nothing was stored. Send it again.").asException();
        } catch (UploadStream.BrokenOffException e) {
            throw QueryParameters.invalid("The body ended early or was malformed, so the snapshot is incomplete.");
        }
    }

    /** Detects a file that was altered during upload, so that a valid backup is not reported as damaged. */
    private static void requireUnchanged(HttpServletRequest request, InputStream upload) throws IOException {
        upload.mark(START_BYTES);
        byte[] start = upload.readNBytes(START_BYTES);
        upload.reset();
        UploadChecks.requireNoForm(request, start);
        if (SnapshotFormat.hasLostLineEnds(start)) {
            throw QueryParameters.invalid("The snapshot arrived without its line ends, so it was not checked; the file itself"
                    + " may be valid. " + UploadChecks.KEEP_LINES);
        }
        if (UploadChecks.isCompressed(start)) {
            throw QueryParameters.invalid("The body is a compressed file, so it was not checked; the snapshot in it may be valid."
                    + " Decompress it, and send it again.");
        }
    }

    private static void report(JsonGenerator json, SnapshotCheck.Verified verified) {
        SnapshotHeader header = verified.header();
        json.writeBooleanProperty("valid", true);
        json.writeStringProperty("clusterId", header.clusterId().toString());
        json.writeStringProperty("createdAt", header.createdAt().toString());
        json.writeStringProperty("node", header.nodeId());
        json.writeNumberProperty("revision", header.revision());
        json.writeNumberProperty("compactRevision", header.compactRevision());
        json.writeNumberProperty("keys", header.keyCount());
        json.writeNumberProperty("index", header.index());
        json.writeNumberProperty("epoch", header.epoch());
        json.writeNumberProperty("files", header.files().size());
        json.writeNumberProperty("bytes", header.totalBytes());
        json.writeStringProperty("digest", Digests.format(verified.sha256()));
    }

    private static ProblemException noSpace(Backups.NoSpaceException e) {
        return Problem.of(ProblemType.QUOTA_EXCEEDED, e.getMessage() + ". Nothing was done.").asException();
    }

    private static ProblemException running(BackupRunningException e) {
        return Problem.of(ProblemType.SNAPSHOT_RUNNING, e.getMessage() + " Nothing was started. Wait until that snapshot has"
                + " finished, or use another node.").asException();
    }

    private static ProblemException invalid(String what) {
        return Problem.of(ProblemType.INVALID_SNAPSHOT, "The snapshot is not valid: " + what
                + ". Nothing was stored. Do not rely on this file; take a new snapshot.").asException();
    }

    private static ProblemException tooLarge(SnapshotTooLargeException e) {
        return Problem.of(ProblemType.SNAPSHOT_TOO_LARGE, "The snapshot is " + e.actualBytes() + " bytes long; at most "
                        + e.limitBytes() + " can be verified here. Nothing was stored. Check it with 'kvctl snapshot verify"
                        + " FILE', or raise " + VERIFY_LIMIT_PROPERTY + ".")
                .withMembers(json -> {
                    json.writeNumberProperty("limit", e.limitBytes());
                    json.writeNumberProperty("actual", e.actualBytes());
                    json.writeStringProperty("property", VERIFY_LIMIT_PROPERTY);
                })
                .ofLimit(VERIFY_LIMIT_PROPERTY)
                .asException();
    }
}
