# shellcheck shell=bash
# The part `libraries` of .ci/run. Source this file after .ci/steps.sh.

library_tests() { :; }
