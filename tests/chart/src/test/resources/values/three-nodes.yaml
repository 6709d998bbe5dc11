# The typical installation, with only the required values.
auth: {adminToken: {existingSecret: canvass-admin}}
