/** Renders helm/canvass with the Helm engine and checks the manifests. No Kubernetes cluster is needed. */
@NullMarked
package io.canvass.chart;

import org.jspecify.annotations.NullMarked;
