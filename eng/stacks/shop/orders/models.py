from django.db import models


class Order(models.Model):  # type: ignore[misc]
    number = models.IntegerField(primary_key=True)
    is_shipped = models.BooleanField(default=False)
