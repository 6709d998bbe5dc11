/**
 * {@code kvctl preflight}, which decides whether a rolling upgrade may begin.
 *
 * <p>Read {@code PreflightCommand}, and {@code Preflight} for the checks. {@code PodRollout} applies them to the pods of the Helm
 * chart, and {@code PodRepair} replaces broken pods through {@code KubernetesApi}. {@code PeerSecretCommand} creates
 * the certificate that the pods need before they start.
 */
@NullMarked
package io.canvass.kv.tools.rollout;

import org.jspecify.annotations.NullMarked;
