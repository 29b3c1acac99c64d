services:
  billing:
    extends:
      file: ../common/services.yaml
      service: web
    environment:
      APP_NAME: billing in ${CURRENCY}
    volumes:
      - invoices:/srv/data
      - ./rates.csv:/etc/rates.csv:ro

volumes:
  invoices:
