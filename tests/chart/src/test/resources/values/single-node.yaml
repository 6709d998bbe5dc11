replicas: 1
auth: {insecure: true}
