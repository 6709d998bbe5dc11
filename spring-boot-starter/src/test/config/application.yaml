# src/test/config/application.yaml
shop.color: green
